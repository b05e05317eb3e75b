# shellcheck shell=bash
# What the configurations of several services have in common. Sourced.

AMQP=rabbit://openstack:$PASSWORD@127.0.0.1:$P_AMQP/

write() { # PATH: writes a configuration file from standard input
  mkdir -p "$(dirname "$ETC/$1")"
  cat >"$ETC/$1"
}

# A file of Debian's package, with our configuration's place in it.
packaged() { # SERVICE FILE PATH
  sed "s#/etc/$1/#$ETC/$1/#" "$PACKAGES/$2" | write "$3"
}

database_url() { # NAME
  printf 'mysql+pymysql://root@localhost/%s?unix_socket=%s&charset=utf8\n' "$1" "$RUN/mysql.sock"
}

# How a service checks the tokens that it is given. Its type in the catalogue is for access rules of application credentials.
authtoken() { # USER TYPE
  cat <<CONF
[keystone_authtoken]
www_authenticate_uri = $AUTH_URL
memcached_servers = 127.0.0.1:$P_MEMCACHED
service_token_roles = service,admin
service_token_roles_required = true
service_type = $2
$(credentials "$1")
CONF
}

# How a service logs in at another one.
client() { # SECTION USER
  printf '[%s]\n' "$1"
  credentials "$2"
}

credentials() { # USER
  cat <<CONF
auth_type = password
auth_url = $AUTH_URL
username = $1
password = $PASSWORD
project_name = service
user_domain_name = Default
project_domain_name = Default
region_name = $REGION
CONF
}

default_section() { # SERVICE
  cat <<CONF
[DEFAULT]
debug = false
use_stderr = true
log_config_append =
transport_url = $AMQP
state_path = $DATA/$1
CONF
}

messaging() { # SERVICE
  cat <<CONF
[oslo_concurrency]
lock_path = $DATA/$1/lock
[oslo_messaging_rabbit]
heartbeat_timeout_threshold = 0
rpc_conn_pool_size = 10
[oslo_messaging_notifications]
driver = noop
$(policy "$1")
CONF
}

# The defaults of 2025.1: oslo.policy 4.4 enforces new rules and scopes, which only Cinder turns off. Where Zed's scopes want a token
# for the system, and those of 2025.1 one for a project, they stay off. ../policies has the rules that have changed since Zed.
policy() { # SERVICE
  local rules=true scopes=false
  case $1 in
    cinder) rules=false ;;
    glance | keystone | nova) scopes=true ;;
  esac
  cat <<CONF
[oslo_policy]
enforce_new_defaults = $rules
enforce_scope = $scopes
policy_dirs = $LAB_SOURCES/openstack/policies/$1
CONF
}
