import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { exportsForTofu } from "../../../bin/lib/openstack/exports";
import { credentials } from "../../../runtime/openstack/clouds";

const before = process.cwd();
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "clouds-"));
  process.chdir(directory);
});
afterEach(() => {
  process.chdir(before);
  rmSync(directory, { recursive: true });
});

const write = (name: string, text: string) => {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
};
const AUTH = "auth_url: https://blue.example/v3, username: ops, project_name: prod, domain_name: Default";

test("tofu is told where a clouds.yaml is that it does not find: it works in another directory", () => {
  expect(exportsForTofu({}, {})).toEqual([]);
  write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret } } }`);
  expect(exportsForTofu({ cloud: "blue" }, {})).toEqual(['export OS_CLIENT_CONFIG_FILE="$PWD"/clouds.yaml']);
  expect(exportsForTofu({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: join(directory, "clouds.yaml") })).toEqual([]);
  // Variables say all of it.
  expect(exportsForTofu({}, { OS_AUTH_URL: "https://a" })).toEqual([]);
});

test("a home that is not the account's: tofu is told the file there", () => {
  const file = write("home/.config/openstack/clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret } } }`);
  const variables = { HOME: join(directory, "home") };
  expect(credentials({ cloud: "blue" }, variables).url).toBe("https://blue.example/v3");
  expect(exportsForTofu({ cloud: "blue" }, variables)).toEqual([`export OS_CLIENT_CONFIG_FILE=${file}`]);
});

test("a secure.yaml that tofu does not find is ignored, and the failed login names the remedy", () => {
  const file = write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH} } } }`);
  write("secure.yaml", "clouds: { blue: { auth: { password: secret } } }");
  const variables = { OS_CLIENT_CONFIG_FILE: file };
  expect(() => credentials({ cloud: "blue" }, variables)).toThrow(
    /no password.*: OpenTofu does not find secure\.yaml in this directory: move it to ~\/\.config\/openstack, or export OS_PASSWORD$/,
  );
  expect(credentials({ cloud: "blue" }, { ...variables, OS_PASSWORD: "secret" }).login).toHaveProperty("body");
});

test("a relative cacert starts from the stack's directory; for a file in this one, the message has the path", () => {
  const file = write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret }, cacert: ca.pem } }`);
  write("ca.pem", "-----BEGIN CERTIFICATE-----");
  const variables = { OS_CLIENT_CONFIG_FILE: file };
  expect(() => credentials({ cloud: "blue" }, variables)).toThrow(/write an absolute path, \/.*\/ca\.pem, into clouds/);
  expect(credentials({ cloud: "blue" }, { ...variables, OS_CACERT: "../../../ca.pem" }).cacert).toMatch(/^-----BEGIN/);
});

test("a file that is no YAML is not quoted: the line may hold a password", () => {
  const file = write("clouds.yaml", 'clouds:\n  blue: { auth: { password: "secret } }');
  expect(() => credentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: file })).toThrow(
    /clouds\.yaml cannot be read: line 2 is not valid YAML$/,
  );
});

const ofEntry =
  (keys: string, variables: NodeJS.ProcessEnv = {}) =>
  () =>
    credentials(
      { cloud: "blue" },
      { OS_CLIENT_CONFIG_FILE: write("clouds.yaml", `clouds:\n  blue:\n    ${keys}\n`), ...variables },
    );
const OPENRC = { OS_AUTH_URL: "https://blue.example/v3", OS_USERNAME: "ops", OS_PASSWORD: "a", OS_PROJECT_ID: "p1" };
const CREDENTIAL = { OS_APPLICATION_CREDENTIAL_ID: "a1", OS_APPLICATION_CREDENTIAL_SECRET: "b" };
const FEDERATED = { OS_IDENTITY_PROVIDER: "campus", OS_PROTOCOL: "openid" };

test.each(["*", "!", "@", "&", "#", "%", "`", "|", ">"])(
  "a password that begins with %s gets its line, and the advice of quotes",
  (first) => {
    const keys = (password: string) =>
      ["auth:", ...AUTH.split(", "), `password: ${password}`, "project_id: p1"].join("\n      ");
    expect(ofEntry(keys(`${first}hunter2`))).toThrow(/^(?!.*hunter2).*line 8 .*in quotes/);
    expect(JSON.stringify(ofEntry(keys(`'${first}hunter2'`))().login)).toContain(`"${first}hunter2"`);
  },
);

describe.each(["v3oidcpassword", "v3oidcaccesstoken", "v3oidcdeviceauthz", "v3samlpassword", "v3kerberos", "v3totp"])(
  "the type %s",
  (type) => {
    const named = new RegExp(
      `is ${type}, and OpenTofu cannot log in that way: .*openstack application credential create`,
    );

    test("is named with the way out, in clouds.yaml and in an openrc file", () => {
      expect(ofEntry(`{ auth_type: ${type}, auth: { ${AUTH}, password: a } }`)).toThrow(named);
      expect(ofEntry(`{ auth_type: ${type}, auth: { ${AUTH} } }`)).toThrow(named);
      expect(ofEntry(`auth: { ${AUTH} }`, { ...FEDERATED, OS_AUTH_TYPE: type, OS_PASSWORD: "a" })).toThrow(named);
      expect(() => credentials({}, { ...OPENRC, ...FEDERATED, OS_AUTH_TYPE: type })).toThrow(named);
      expect(() => credentials({}, { ...OPENRC, OS_PASSWORD: "", OS_AUTH_TYPE: type })).toThrow(named);
    });

    test("is ignored in a variable beside a password, if no variable names an identity provider or a protocol", () => {
      expect(credentials({}, { ...OPENRC, OS_AUTH_TYPE: type }).login).toEqual(credentials({}, OPENRC).login);
      expect(ofEntry(`auth: { ${AUTH} }`, { OS_AUTH_TYPE: type, OS_PASSWORD: "a" })().login).toHaveProperty("body");
    });

    test("gets the advice for a password of Keystone first, if there is a password", () => {
      for (const [name, value] of Object.entries(FEDERATED)) {
        expect(() => credentials({}, { ...OPENRC, OS_AUTH_TYPE: type, [name]: value })).toThrow(
          "that way: if the password is Keystone's own, unset OS_AUTH_TYPE; otherwise run",
        );
      }
      expect(ofEntry(`{ auth_type: ${type}, auth: { ${AUTH}, password: a } }`)).toThrow("own, remove auth_type;");
      expect(ofEntry(`{ auth_type: ${type}, auth: { ${AUTH} } }`)).toThrow("that way: run");
    });

    test("does no harm where OpenTofu has another way in", () => {
      const { OS_AUTH_URL } = OPENRC;
      expect(credentials({}, { OS_AUTH_URL, OS_AUTH_TYPE: type, ...CREDENTIAL }).login).toHaveProperty("body");
      expect(credentials({}, { ...OPENRC, OS_AUTH_TYPE: type, OS_TOKEN: "t" }).login.isToken).toBe(true);
      expect(ofEntry(`auth: { ${AUTH}, password: a }`, { OS_AUTH_TYPE: type })().login).toHaveProperty("body");
    });
  },
);

test("a profile that only the openstack command knows is to be removed, and the user's domain is suggested for the project", () => {
  const auth =
    "auth_url: https://blue.example/v3, username: ops, password: a, project_name: prod, user_domain_name: ACME";
  expect(ofEntry(`{ profile: otc, auth: { ${auth} } }`)).toThrow(/remove the key profile from the entry$/);
  expect(ofEntry("{ profile: otc, auth: { username: ops } }")).toThrow(/remove the key profile.*write the auth_url/);
  expect(ofEntry(`auth: { ${auth} }`)).toThrow(/add project_domain_name.*probably that of the user, ACME$/);
  expect(ofEntry(`auth: { ${auth}, project_domain_name: ACME }`)().login).toHaveProperty("body");
});

test.each([...Object.keys(OPENRC), "OS_IDENTITY_API_VERSION", "OS_REGION_NAME"])(
  "Windows' line end in %s is named",
  (name) => {
    const variables: NodeJS.ProcessEnv = { ...OPENRC, OS_IDENTITY_API_VERSION: "3", OS_REGION_NAME: "north" };
    expect(() => credentials({}, { ...variables, [name]: `${variables[name] ?? ""}\r` })).toThrow(
      `there is a carriage return at the end of ${name}, as from a file with Windows' line ends`,
    );
  },
);

test("Windows' line end does no harm in a variable that the login does not use", () => {
  expect(ofEntry(`auth: { ${AUTH}, password: a }\r`, { OS_PASSWORD: "b\r" })().login).toHaveProperty("body");
});

test("a private key that is not in PEM is not printed as a path", () => {
  expect(() => credentials({}, { ...OPENRC, OS_KEY: "LS0tLS1CRUdJTi".repeat(9) })).toThrow(
    /^the file of key does not exist/,
  );
});

describe("a clouds.yaml from another editor", () => {
  const TEXT = `clouds:\n  blue:\n    auth: { ${AUTH}, password: pä }\n`;
  const read = (bytes: Buffer | string) => {
    writeFileSync("clouds.yaml", bytes);
    return credentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: "clouds.yaml" }).login;
  };

  test("is read in UTF-16, and with any line ends", () => {
    const saved = [Buffer.from(`\ufeff${TEXT}`, "utf16le"), ...["\r", "\r\n"].map((end) => TEXT.replaceAll("\n", end))];
    for (const bytes of saved) expect(read(bytes)).toEqual(read(TEXT));
  });

  test.each([
    ["tabs", TEXT.replaceAll("  ", "\t")],
    ["Markdown", `\`\`\`yaml\n${TEXT}\`\`\`\n`],
    ["no-break spaces", TEXT.replace("auth: ", "auth:\u00a0")],
  ])("is refused for %s, which the message names", (cause, text) => {
    expect(() => read(text)).toThrow(cause);
  });
});
