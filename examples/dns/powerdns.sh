#!/usr/bin/env bash
# Creates records in PowerDNS by its HTTP API, for `dns.kind: command`. Needs bash, curl and these environment variables:
#   PDNS_API_URL  for example https://pdns.example.org:8081/api/v1/servers/localhost
#   PDNS_API_KEY
set -euo pipefail

zone=$PDNS_API_URL/zones/$DNS_ZONE.

# The key is passed on standard input, because all users of this machine can read the arguments of a command.
api() { # ARGUMENT...
  curl --fail --silent --show-error --max-time 20 --config - "$@" <<<"header = \"X-API-Key: $PDNS_API_KEY\""
}

sorted() { # reads addresses
  tr ' ' '\n' | sort | paste -sd' ' -
}

answer=$(api "$zone?rrset_name=$DNS_NAME.&rrset_type=$DNS_TYPE")
there=$(grep -o '"content": *"[^"]*"' <<<"$answer" | cut -d'"' -f4 | sorted) || there=
desired=$(sorted <<<"$DNS_ADDRESSES")

change=REPLACE
case $DNS_ACTION in
create)
  if [ -n "$there" ] && [ "$there" != "$desired" ]; then
    echo "it has $there already; delete that record if the name is free"
    exit 1
  fi
  ;;
delete)
  change=DELETE
  if [ "$there" != "$desired" ]; then
    echo "unchanged, since it has ${there:-no record} now"
    exit
  fi
  ;;
esac

records=
for address in $DNS_ADDRESSES; do records+="${records:+,}{\"content\":\"$address\",\"disabled\":false}"; done
rrset="\"name\":\"$DNS_NAME.\",\"type\":\"$DNS_TYPE\",\"ttl\":$DNS_TTL,\"changetype\":\"$change\",\"records\":[$records]"
api --request PATCH --header "Content-Type: application/json" --data "{\"rrsets\":[{$rrset}]}" "$zone"
echo "$change $DNS_ADDRESSES"
