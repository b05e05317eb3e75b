#!/usr/bin/env node
// Creates records at Cloudflare, for `dns.kind: command`. Needs Node 20 and this environment variable:
//   CLOUDFLARE_API_TOKEN  with the permission to edit the zone's DNS
const { DNS_ACTION, DNS_NAME, DNS_TYPE, DNS_ADDRESSES = "", DNS_TTL, DNS_ZONE, CLOUDFLARE_API_TOKEN } = process.env;
const API = process.env.CLOUDFLARE_API_URL ?? "https://api.cloudflare.com/client/v4";

async function api(path, body) {
  const response = await fetch(`${API}${path}`, {
    method: body === undefined ? "GET" : "POST",
    headers: { authorization: `Bearer ${CLOUDFLARE_API_TOKEN}`, "content-type": "application/json" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(20_000),
  });
  const { success, errors, result } = await response.json();
  if (!success) throw new Error(errors.map(({ code, message }) => `${message} (${code})`).join(", "));
  return result;
}

async function main() {
  const [zone] = await api(`/zones?name=${DNS_ZONE}`);
  if (zone === undefined) throw new Error(`the token has no access to a zone ${DNS_ZONE}`);
  const records = `/zones/${zone.id}/dns_records`;
  const there = (await api(`${records}?name.exact=${encodeURIComponent(DNS_NAME)}&per_page=100`)).filter(
    ({ name, type }) => name === DNS_NAME && [DNS_TYPE, "CNAME"].includes(type),
  );
  const current = there.map(({ content }) => content).sort();
  const desired = DNS_ADDRESSES.split(" ").sort();
  const isOurs = current.join() === desired.join();

  if (DNS_ACTION === "create" && there.length > 0 && !isOurs) {
    throw new Error(`it has ${current.join(" ")} already; delete that record if the name is free`);
  }
  if (DNS_ACTION === "delete" && !isOurs) return `unchanged, since it has ${current.join(" ") || "no record"} now`;

  const record = { name: DNS_NAME, type: DNS_TYPE, ttl: Number(DNS_TTL), proxied: false };
  // One request, so that the name always resolves.
  await api(`${records}/batch`, {
    deletes: there.map(({ id }) => ({ id })),
    posts: DNS_ACTION === "delete" ? [] : desired.map((content) => ({ ...record, content })),
  });
  return `${DNS_ACTION} ${DNS_ADDRESSES}`;
}

try {
  console.log(await main());
} catch (error) {
  console.error(error.cause?.message ?? error.message);
  process.exitCode = 1;
}
