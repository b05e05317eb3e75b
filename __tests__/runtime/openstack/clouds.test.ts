import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildTofuExports } from "../../../bin/lib/openstack/exports";
import { resolveCredentials } from "../../../runtime/openstack/clouds";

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

test("OS_CLIENT_CONFIG_FILE is suggested for a clouds.yaml that tofu would not find from its directory", () => {
  expect(buildTofuExports({}, {})).toEqual([]);
  write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret } } }`);
  expect(buildTofuExports({ cloud: "blue" }, {})).toEqual(['export OS_CLIENT_CONFIG_FILE="$PWD"/clouds.yaml']);
  expect(buildTofuExports({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: join(directory, "clouds.yaml") })).toEqual([]);
  // The environment holds the whole login.
  expect(buildTofuExports({}, { OS_AUTH_URL: "https://a" })).toEqual([]);
});

test("OS_CLIENT_CONFIG_FILE is suggested for a clouds.yaml under a HOME that is not the account's", () => {
  const file = write("home/.config/openstack/clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret } } }`);
  const variables = { HOME: join(directory, "home") };
  expect(resolveCredentials({ cloud: "blue" }, variables).url).toBe("https://blue.example/v3");
  expect(buildTofuExports({ cloud: "blue" }, variables)).toEqual([`export OS_CLIENT_CONFIG_FILE=${file}`]);
});

test("a secure.yaml that tofu does not find is ignored, and the failed login names the remedy", () => {
  const file = write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH} } } }`);
  write("secure.yaml", "clouds: { blue: { auth: { password: secret } } }");
  const variables = { OS_CLIENT_CONFIG_FILE: file };
  expect(() => resolveCredentials({ cloud: "blue" }, variables)).toThrow(
    /no password.*: OpenTofu does not find secure\.yaml in this directory: move it to ~\/\.config\/openstack, or export OS_PASSWORD$/,
  );
  expect(resolveCredentials({ cloud: "blue" }, { ...variables, OS_PASSWORD: "secret" }).login).toHaveProperty("body");
});

test("a relative cacert is resolved from the stack's directory, and the error suggests the absolute path", () => {
  const file = write("clouds.yaml", `clouds: { blue: { auth: { ${AUTH}, password: secret }, cacert: ca.pem } }`);
  write("ca.pem", "-----BEGIN CERTIFICATE-----");
  const variables = { OS_CLIENT_CONFIG_FILE: file };
  expect(() => resolveCredentials({ cloud: "blue" }, variables)).toThrow(
    /write an absolute path, \/.*\/ca\.pem, into clouds/,
  );
  expect(resolveCredentials({ cloud: "blue" }, { ...variables, OS_CACERT: "../../../ca.pem" }).cacert).toMatch(
    /^-----BEGIN/,
  );
});

test("an invalid clouds.yaml is reported by line number only, since the line may hold a password", () => {
  const file = write("clouds.yaml", 'clouds:\n  blue: { auth: { password: "secret } }');
  expect(() => resolveCredentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: file })).toThrow(
    /clouds\.yaml cannot be read: line 2 is not valid YAML$/,
  );
});

test.each([
  ["text", "it must be a mapping"],
  ["clouds: { blue: { auth: { password: [a] } } }", "blue.auth.password must be a string"],
])("a value of the wrong type in clouds.yaml is reported with the name of the file: %s", (text, expected) => {
  const file = write("clouds.yaml", text);
  expect(() => resolveCredentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: file })).toThrow(
    `clouds.yaml cannot be read: ${expected}`,
  );
});

const loadEntry =
  (keys: string, variables: NodeJS.ProcessEnv = {}) =>
  () =>
    resolveCredentials(
      { cloud: "blue" },
      { OS_CLIENT_CONFIG_FILE: write("clouds.yaml", `clouds:\n  blue:\n    ${keys}\n`), ...variables },
    );
const OPENRC = { OS_AUTH_URL: "https://blue.example/v3", OS_USERNAME: "ops", OS_PASSWORD: "a", OS_PROJECT_ID: "p1" };
const CREDENTIAL = { OS_APPLICATION_CREDENTIAL_ID: "a1", OS_APPLICATION_CREDENTIAL_SECRET: "b" };
const FEDERATED = { OS_IDENTITY_PROVIDER: "campus", OS_PROTOCOL: "openid" };

test.each(["*", "!", "@", "&", "#", "%", "`", "|", ">"])(
  "an unquoted password that begins with %s fails with its line number and advice to quote it",
  (first) => {
    const keys = (password: string) =>
      ["auth:", ...AUTH.split(", "), `password: ${password}`, "project_id: p1"].join("\n      ");
    expect(loadEntry(keys(`${first}hunter2`))).toThrow(/^(?!.*hunter2).*line 8 .*in quotes/);
    expect(JSON.stringify(loadEntry(keys(`'${first}hunter2'`))().login)).toContain(`"${first}hunter2"`);
  },
);

describe.each(["v3oidcpassword", "v3oidcaccesstoken", "v3oidcdeviceauthz", "v3samlpassword", "v3kerberos", "v3totp"])(
  "the unsupported auth type %s",
  (type) => {
    const expectedError = new RegExp(
      `is ${type}, and OpenTofu cannot log in that way: .*openstack application credential create`,
    );

    test("an unsupported auth type in clouds.yaml or an openrc file is refused with a workaround", () => {
      expect(loadEntry(`{ auth_type: ${type}, auth: { ${AUTH}, password: a } }`)).toThrow(expectedError);
      expect(loadEntry(`{ auth_type: ${type}, auth: { ${AUTH} } }`)).toThrow(expectedError);
      expect(loadEntry(`auth: { ${AUTH} }`, { ...FEDERATED, OS_AUTH_TYPE: type, OS_PASSWORD: "a" })).toThrow(
        expectedError,
      );
      expect(() => resolveCredentials({}, { ...OPENRC, ...FEDERATED, OS_AUTH_TYPE: type })).toThrow(expectedError);
      expect(() => resolveCredentials({}, { ...OPENRC, OS_PASSWORD: "", OS_AUTH_TYPE: type })).toThrow(expectedError);
    });

    test("an unsupported OS_AUTH_TYPE is ignored if there is a password and no identity provider or protocol", () => {
      expect(resolveCredentials({}, { ...OPENRC, OS_AUTH_TYPE: type }).login).toEqual(
        resolveCredentials({}, OPENRC).login,
      );
      expect(loadEntry(`auth: { ${AUTH} }`, { OS_AUTH_TYPE: type, OS_PASSWORD: "a" })().login).toHaveProperty("body");
    });

    test("with a password, the error for an unsupported auth type first suggests removing the type", () => {
      for (const [name, value] of Object.entries(FEDERATED)) {
        expect(() => resolveCredentials({}, { ...OPENRC, OS_AUTH_TYPE: type, [name]: value })).toThrow(
          "that way: if the password is Keystone's own, unset OS_AUTH_TYPE; otherwise run",
        );
      }
      expect(loadEntry(`{ auth_type: ${type}, auth: { ${AUTH}, password: a } }`)).toThrow("own, remove auth_type;");
      expect(loadEntry(`{ auth_type: ${type}, auth: { ${AUTH} } }`)).toThrow("that way: run");
    });

    test("an unsupported OS_AUTH_TYPE is ignored if OpenTofu has other credentials to log in with", () => {
      const { OS_AUTH_URL } = OPENRC;
      expect(resolveCredentials({}, { OS_AUTH_URL, OS_AUTH_TYPE: type, ...CREDENTIAL }).login).toHaveProperty("body");
      expect(resolveCredentials({}, { ...OPENRC, OS_AUTH_TYPE: type, OS_TOKEN: "t" }).login.isToken).toBe(true);
      expect(loadEntry(`auth: { ${AUTH}, password: a }`, { OS_AUTH_TYPE: type })().login).toHaveProperty("body");
    });
  },
);

test("login errors advise removing a vendor profile, and suggest the user's domain for the project", () => {
  const auth =
    "auth_url: https://blue.example/v3, username: ops, password: a, project_name: prod, user_domain_name: ACME";
  expect(loadEntry(`{ profile: otc, auth: { ${auth} } }`)).toThrow(/remove the key profile from the entry$/);
  expect(loadEntry("{ profile: otc, auth: { username: ops } }")).toThrow(/remove the key profile.*write the auth_url/);
  expect(loadEntry(`auth: { ${auth} }`)).toThrow(/add project_domain_name.*probably that of the user, ACME$/);
  expect(loadEntry(`auth: { ${auth}, project_domain_name: ACME }`)().login).toHaveProperty("body");
});

test.each([...Object.keys(OPENRC), "OS_IDENTITY_API_VERSION", "OS_REGION_NAME"])(
  "a trailing carriage return in %s is reported",
  (name) => {
    const variables: NodeJS.ProcessEnv = { ...OPENRC, OS_IDENTITY_API_VERSION: "3", OS_REGION_NAME: "north" };
    expect(() => resolveCredentials({}, { ...variables, [name]: `${variables[name] ?? ""}\r` })).toThrow(
      `there is a carriage return at the end of ${name}, as from a file with Windows' line ends`,
    );
  },
);

test("a trailing carriage return is ignored in a variable that the login does not use", () => {
  expect(loadEntry(`auth: { ${AUTH}, password: a }\r`, { OS_PASSWORD: "b\r" })().login).toHaveProperty("body");
});

test("an OS_KEY that holds a non-PEM private key is not printed as a path in the error", () => {
  expect(() => resolveCredentials({}, { ...OPENRC, OS_KEY: "LS0tLS1CRUdJTi".repeat(9) })).toThrow(
    /^the file of key does not exist/,
  );
});

describe("a clouds.yaml from another editor", () => {
  const TEXT = `clouds:\n  blue:\n    auth: { ${AUTH}, password: pä }\n`;
  const read = (bytes: Buffer | string) => {
    writeFileSync("clouds.yaml", bytes);
    return resolveCredentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: "clouds.yaml" }).login;
  };

  test("a clouds.yaml in UTF-16 or with CR or CRLF line endings is read correctly", () => {
    const saved = [Buffer.from(`\ufeff${TEXT}`, "utf16le"), ...["\r", "\r\n"].map((end) => TEXT.replaceAll("\n", end))];
    for (const bytes of saved) expect(read(bytes)).toEqual(read(TEXT));
  });

  test.each([
    ["tabs", TEXT.replaceAll("  ", "\t")],
    ["Markdown", `\`\`\`yaml\n${TEXT}\`\`\`\n`],
    ["no-break spaces", TEXT.replace("auth: ", "auth:\u00a0")],
  ])("a clouds.yaml that contains %s is refused, and the error names that cause", (cause, text) => {
    expect(() => read(text)).toThrow(cause);
  });
});
