import type { Backend } from "../../../constructs/contracts";
import { renderHaproxyConfig, renderHaproxyRoutes } from "../../../constructs/openstack/load-balancer/haproxy-config";
import { DEFAULT_LIMITS } from "../../../constructs/openstack/load-balancer/ingress";

const controlPlanes: readonly Backend[] = [
  { name: "demo-control-plane-0", address: "10.0.0.11" },
  { name: "demo-control-plane-1", address: "10.0.0.12" },
];
const ingress = { nodes: [{ name: "demo-edge-0", address: "10.0.0.21" }], httpNodePort: 30080, httpsNodePort: 30443 };

/** A section's lines, without indent. */
const getSection = (text: string, header: string): string[] => {
  const [, rest = ""] = text.split(`\n${header}\n`);
  return (rest.split("\n\n")[0] ?? "").split("\n").map((line) => line.trim());
};

test("HAProxy treats an API server as healthy if /readyz returns 200 or 401", () => {
  const checks = getSection(renderHaproxyConfig({ controlPlanes }), "backend kubernetes-api").filter((line) =>
    /ch(ec)?k/.test(line),
  );
  expect(checks).toEqual([
    "option httpchk",
    expect.stringContaining("meth GET uri /readyz"),
    "http-check expect status 200,401",
    expect.stringMatching(/^default-server .*\bcheck check-ssl verify none\b/),
  ]);
});

test("HAProxy checks the Talos API with a TCP connection, since it requires a client certificate", () => {
  const backend = getSection(renderHaproxyConfig({ controlPlanes }), "backend talos-api");
  expect(backend).toContain("option tcp-check");
  expect(backend.join("\n")).not.toMatch(/httpchk|ssl/);
});

test("HAProxy keeps idle sessions for an hour, and idle tunnels for a day", () => {
  const defaults = getSection(renderHaproxyConfig({ controlPlanes }), "defaults");
  expect(defaults).toEqual(expect.arrayContaining(["timeout client 1h", "timeout server 1h", "timeout tunnel 24h"]));
});

test("HAProxy passes TLS through in TCP mode and has no certificate", () => {
  const config = renderHaproxyConfig({ controlPlanes, ingress });
  expect(getSection(config, "defaults")).toContain("mode tcp");
  expect(config).not.toMatch(/mode http|\bcrt\b/);
});

test("the HAProxy configuration sets no global maxconn", () => {
  const text = renderHaproxyConfig({ controlPlanes, ingress });
  expect(text.split("\nfrontend ")[0]).not.toContain("maxconn");
});

test("HAProxy limits the connections of each frontend, and closes idle ingress connections after 300 s", () => {
  const text = renderHaproxyConfig({ controlPlanes, ingress });
  expect(text.match(/^ {2}maxconn .*/gm)?.map((line) => line.trim())).toEqual([
    "maxconn 8000",
    "maxconn 2000",
    "maxconn 4000",
    "maxconn 4000",
  ]);
  for (const name of ["ingress-http", "ingress-https"]) {
    expect(getSection(text, `frontend ${name}`)).toContain("timeout client 300s");
    expect(getSection(text, `backend ${name}`)).toEqual(
      expect.arrayContaining(["timeout server 300s", "timeout tunnel 300s"]),
    );
  }
  expect(getSection(text, "frontend kubernetes-api").join("\n")).not.toContain("timeout");
});

test("HAProxy closes the sessions of both APIs when a control plane is marked down", () => {
  const text = renderHaproxyConfig({ controlPlanes });
  for (const name of ["kubernetes-api", "talos-api"]) {
    expect(getSection(text, `backend ${name}`).join("\n")).toContain("on-marked-down shutdown-sessions");
  }
});

test("HAProxy logs TCP connections, including client addresses", () => {
  expect(getSection(renderHaproxyConfig({ controlPlanes }), "defaults")).toEqual(
    expect.arrayContaining(["log global", "option tcplog"]),
  );
});

test("sendProxy enables the PROXY protocol for ingress backends only, never for the APIs", () => {
  const limits = { ...DEFAULT_LIMITS, sendProxy: true };
  const servers = renderHaproxyConfig({ controlPlanes, ingress }, limits).match(/^ {2}server .*/gm) ?? [];
  expect(servers.map((line) => line.endsWith(" send-proxy-v2"))).toEqual([false, false, false, false, true, true]);
});

describe("the HAProxy routes shown in a plan", () => {
  // The text stands in the state of every cluster: another text is a change in the next plan of each.
  test("the HAProxy routes in a plan omit default limits, so new defaults change no cluster", () => {
    expect(renderHaproxyRoutes({ controlPlanes: controlPlanes.slice(0, 1), ingress })).toMatchInlineSnapshot(`
      "global
        log /dev/log local0
        user haproxy
        group haproxy
        stats socket /run/haproxy/admin.sock mode 660 level admin

      defaults
        log global
        mode tcp
        option tcplog
        option dontlognull
        retries 3
        option redispatch 1
        timeout connect 5s
        timeout client 1h
        timeout server 1h
        timeout tunnel 24h
        timeout check 5s

      frontend kubernetes-api
        bind :6443
        default_backend kubernetes-api

      backend kubernetes-api
        balance leastconn
        option httpchk
        http-check send meth GET uri /readyz ver HTTP/1.1 hdr Host kubernetes
        http-check expect status 200,401
        default-server inter 3s fall 3 rise 2 check check-ssl verify none on-marked-down shutdown-sessions
        server demo-control-plane-0 10.0.0.11:6443

      frontend talos-api
        bind :50000
        default_backend talos-api

      backend talos-api
        balance roundrobin
        option tcp-check
        default-server inter 5s fall 3 rise 2 check
        server demo-control-plane-0 10.0.0.11:50000

      frontend ingress-http
        bind :80
        default_backend ingress-http

      backend ingress-http
        balance roundrobin
        option tcp-check
        default-server inter 5s fall 3 rise 2 check
        server demo-edge-0 10.0.0.21:30080

      frontend ingress-https
        bind :443
        default_backend ingress-https

      backend ingress-https
        balance roundrobin
        option tcp-check
        default-server inter 5s fall 3 rise 2 check
        server demo-edge-0 10.0.0.21:30443
      "
    `);
  });

  test("the HAProxy routes in a plan include the limits set in the cluster file", () => {
    const limits = { maxConnections: 9, idleSeconds: 60, sendProxy: true };
    const text = renderHaproxyRoutes({ controlPlanes, ingress }, limits);
    expect(getSection(text, "frontend ingress-http")).toEqual(
      expect.arrayContaining(["maxconn 9", "timeout client 60s"]),
    );
    expect(getSection(text, "backend ingress-http")).toContain("timeout tunnel 60s");
    expect(text).toContain("send-proxy-v2");
  });
});

test("HAProxy lists each control plane by name in both API backends", () => {
  const servers = renderHaproxyConfig({ controlPlanes }).match(/^ {2}server .*/gm);
  expect(servers).toEqual([
    "  server demo-control-plane-0 10.0.0.11:6443",
    "  server demo-control-plane-1 10.0.0.12:6443",
    "  server demo-control-plane-0 10.0.0.11:50000",
    "  server demo-control-plane-1 10.0.0.12:50000",
  ]);
});

test("HAProxy forwards ports 80 and 443 to the ingress node ports only when there is an ingress", () => {
  const config = renderHaproxyConfig({ controlPlanes, ingress });
  expect(config.match(/^ {2}bind .*/gm)).toEqual(["  bind :6443", "  bind :50000", "  bind :80", "  bind :443"]);
  expect(config.match(/^ {2}server demo-edge.*/gm)).toEqual([
    "  server demo-edge-0 10.0.0.21:30080",
    "  server demo-edge-0 10.0.0.21:30443",
  ]);
  expect(renderHaproxyConfig({ controlPlanes })).not.toMatch(/bind :(80|443)$/m);
});

// HAProxy refuses a configuration whose last line is not finished.
test("the HAProxy configuration ends with a newline", () => {
  expect(renderHaproxyConfig({ controlPlanes })).toMatch(/[^\n]\n$/);
});
