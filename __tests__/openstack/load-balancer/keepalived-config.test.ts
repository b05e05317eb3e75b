import { renderKeepalivedConfig } from "../../../constructs/openstack/load-balancer/keepalived-config";

// The text is in the state of every cluster that has it: another text reloads keepalived in the next apply of each.
test("the keepalived configuration is the same for all members and lists them as unicast peers", () => {
  const members = [
    { name: "demo-lb-a", address: "10.0.0.11" },
    { name: "demo-lb-b", address: "10.0.0.12" },
  ];
  expect(renderKeepalivedConfig({ address: "10.0.0.10", members })).toBe(`global_defs {
  router_id api
  enable_script_security
  script_user root
}

vrrp_script haproxy {
  script "/usr/bin/bash -c 'cat </dev/tcp/127.0.0.1/8404'"
  interval 1
  timeout 2
  fall 2
  rise 2
}

vrrp_instance api {
  include interface.conf
  state BACKUP
  nopreempt
  virtual_router_id 51
  advert_int 1
  garp_master_refresh 10
  unicast_peer {
    @^demo-lb-a 10.0.0.11
    @^demo-lb-b 10.0.0.12
  }
  virtual_ipaddress {
    10.0.0.10/32
  }
  track_script {
    haproxy
  }
}
`);
});
