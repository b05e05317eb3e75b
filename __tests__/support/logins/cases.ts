import { type Catalogue, CATALOGUE, PKI } from "./cloud";

/** A user's files and variables, and the error if the login fails. `$URL` is the cloud, and `$DIR` the stack's directory. */
export interface LoginCase {
  /** Files where OpenTofu works, by name. */
  readonly files?: Readonly<Record<string, string>>;
  readonly variables?: Readonly<Record<string, string>>;
  /** What the stack says of its cloud. */
  readonly choice?: { readonly cloud?: string; readonly region?: string };
  readonly catalogue?: Catalogue;
  readonly isSecure?: boolean;
  readonly says?: RegExp;
}

const AUTH = {
  auth_url: "$URL/keystone/v3",
  username: "ops",
  password: "s3cr3t",
  project_name: "prod",
  user_domain_name: "Default",
  project_domain_name: "Default",
};
const omitKey = (key: keyof typeof AUTH) => Object.fromEntries(Object.entries(AUTH).filter(([name]) => name !== key));
const WITHOUT_PASSWORD = omitKey("password");
const WITHOUT_USER_DOMAIN = omitKey("user_domain_name");
const WITHOUT_PROJECT_DOMAIN = omitKey("project_domain_name");
const CREDENTIAL = {
  auth_url: "$URL/keystone/v3",
  application_credential_id: "c1",
  application_credential_secret: "s3cr3t",
};

/** A file with one cloud, called `case`. */
const formatClouds = (auth: object, rest: object = {}) => JSON.stringify({ clouds: { case: { auth, ...rest } } });
const OS_CLOUD = { OS_CLOUD: "case" };
const OPENRC = {
  OS_AUTH_URL: "$URL/keystone/v3",
  OS_USERNAME: "ops",
  OS_PASSWORD: "s3cr3t",
  OS_PROJECT_NAME: "prod",
};

/** An entry, and variables beside `OS_CLOUD`. */
const buildEntryCase = (auth: object, variables: object = {}, rest: object = {}): LoginCase => ({
  files: { "clouds.yaml": formatClouds(auth, rest) },
  variables: { ...OS_CLOUD, ...variables },
});
const buildSecureCase = (rest: object, variables: object = {}): LoginCase => ({
  ...buildEntryCase(AUTH, variables, rest),
  isSecure: true,
});
const buildOpenrcCase = (changes: object = {}): LoginCase => ({ variables: { ...OPENRC, ...changes } });
/** A clouds.yaml as raw text. */
const buildYamlCase = (text: string): LoginCase => ({ files: { "clouds.yaml": text }, variables: OS_CLOUD });

const TWO_REGIONS: Catalogue = {
  ...CATALOGUE,
  compute: [
    ["public", "south", "/south/compute"],
    ["public", "north", "/north/compute"],
  ],
  network: [
    ["public", "north", "/north/network"],
    ["public", "south", "/south/network"],
  ],
};
const INTERNAL: Catalogue = {
  ...CATALOGUE,
  network: [
    ["internal", "north", "/internal/network"],
    ["public", "north", "/network"],
  ],
};

/** Each rule by which the provider finds a cloud, and what is often in its way. */
export const LOGIN_CASES: Readonly<Record<string, LoginCase>> = {
  "an entry that says all": buildEntryCase(AUTH),
  "an entry that the stack names": {
    ...buildEntryCase(AUTH),
    variables: { OS_CLOUD: "other" },
    choice: { cloud: "case" },
  },

  // What an entry leaves out is taken from variables, and some of these count for more than what it says.
  "a password in a variable": buildEntryCase(WITHOUT_PASSWORD, { OS_PASSWORD: "from-variable" }),
  "a password in both": buildEntryCase(AUTH, { OS_PASSWORD: "from-variable" }),
  "a project's ID beside its name": buildEntryCase(AUTH, { OS_PROJECT_ID: "of-another" }),
  "two project IDs": buildEntryCase(AUTH, { OS_TENANT_ID: "tenant", OS_PROJECT_ID: "project" }),
  "a project's name beside its ID": buildEntryCase({ ...AUTH, project_id: "p1" }, { OS_PROJECT_NAME: "another" }),
  "no project": { ...buildEntryCase({ ...AUTH, project_name: "" }), says: /without a project/ },
  "a domain, and no project": {
    ...buildEntryCase({ ...AUTH, project_name: "" }, { OS_DOMAIN_ID: "d1" }),
    says: /without a project/,
  },
  "the system, and no project": {
    ...buildEntryCase({ ...AUTH, project_name: "" }, { OS_SYSTEM_SCOPE: "true" }),
    says: /without a project.*unset OS_SYSTEM_SCOPE/,
  },
  "an application credential that was left": {
    ...buildEntryCase(AUTH, { OS_APPLICATION_CREDENTIAL_ID: "left", OS_APPLICATION_CREDENTIAL_SECRET: "left" }),
    says: /unset OS_APPLICATION_CREDENTIAL_ID OS_APPLICATION_CREDENTIAL_SECRET, which override the entry case/,
  },
  "a token that was left": {
    ...buildEntryCase(AUTH, { OS_TOKEN: "ended" }),
    says: /401 .*unset OS_TOKEN, which overrides/,
  },
  "two tokens": buildEntryCase(AUTH, { OS_TOKEN: "ended", OS_AUTH_TOKEN: "valid" }),
  "a user's ID that was left": {
    ...buildEntryCase(AUTH, { OS_USER_ID: "u2" }),
    says: /both username and user_id: unset OS_USER_ID/,
  },
  "a wrong password": { ...buildEntryCase({ ...AUTH, password: "wrong" }), says: /401 .*check OS_CLOUD/ },
  "no password": { ...buildEntryCase(WITHOUT_PASSWORD), says: /no password, application credential or token/ },

  // Domains.
  "no domain of the user": {
    ...buildEntryCase(WITHOUT_USER_DOMAIN),
    says: /lack the domain of the user: add user_domain_name/,
  },
  "no domain of the project": { ...buildEntryCase(WITHOUT_PROJECT_DOMAIN), says: /project prod, but not its domain/ },
  "one domain for both": buildEntryCase({
    ...AUTH,
    user_domain_name: "",
    project_domain_name: "",
    domain_name: "Users",
  }),
  "the ID of one domain beside names": {
    ...buildEntryCase({ ...AUTH, domain_id: "d1" }),
    says: /user_domain_id and user_domain_name/,
  },
  "a default domain": buildEntryCase({ ...AUTH, user_domain_name: "", project_domain_name: "", default_domain: "d1" }),
  "a default domain that nobody needs": buildEntryCase({ ...AUTH, default_domain: "d1" }),
  "a domain's ID in a variable": {
    ...buildEntryCase(AUTH, { OS_USER_DOMAIN_ID: "default" }),
    says: /only one of them: unset OS_USER_DOMAIN_ID/,
  },
  "a project domain's ID in a variable": buildEntryCase(AUTH, { OS_PROJECT_DOMAIN_ID: "default" }),
  "a user by ID": buildEntryCase({ ...AUTH, username: "", user_id: "u1", user_domain_name: "", project_id: "p1" }),
  "a user by ID, with a domain": {
    ...buildEntryCase({ ...AUTH, username: "", user_id: "u1" }),
    says: /user_id and a domain of the user/,
  },

  // Other ways to log in.
  "an application credential": buildEntryCase(CREDENTIAL, {}, { auth_type: "v3applicationcredential" }),
  "an application credential by name": buildEntryCase({
    ...AUTH,
    password: "",
    application_credential_name: "ci",
    application_credential_secret: "s3cr3t",
  }),
  "an application credential by name, and nobody's": {
    ...buildEntryCase({ ...CREDENTIAL, application_credential_id: "", application_credential_name: "ci" }),
    says: /but not its user/,
  },
  "an application credential without its secret": {
    ...buildEntryCase({ ...CREDENTIAL, application_credential_secret: "" }),
    says: /without its secret/,
  },
  "an application credential, and a user that was left": {
    ...buildEntryCase(CREDENTIAL, { OS_USERNAME: "ops", OS_PASSWORD: "s3cr3t", OS_USER_DOMAIN_NAME: "Default" }),
    says: /without a project.*unset OS_PASSWORD, which overrides/,
  },
  "an application credential, and a project that was left": buildEntryCase(CREDENTIAL, { OS_PROJECT_ID: "another" }),
  "a token and a project": buildEntryCase({ ...AUTH, password: "", token: "valid" }, {}, { auth_type: "token" }),
  "a token and no project": {
    ...buildEntryCase({ auth_url: AUTH.auth_url, token: "valid" }),
    says: /a token and no project.*OS_ALLOW_REAUTH=false/,
  },
  "a token that need not be renewed": buildEntryCase(
    { auth_url: AUTH.auth_url, token: "valid" },
    { OS_ALLOW_REAUTH: "false" },
  ),
  "a password, and a type that wants a token": {
    ...buildEntryCase(AUTH, {}, { auth_type: "v3token" }),
    says: /no password/,
  },

  // Keystone's address and version.
  "an address without a version": buildEntryCase({ ...AUTH, auth_url: "$URL/keystone" }),
  "an address with a slash": buildEntryCase({ ...AUTH, auth_url: "$URL/keystone/v3/" }),
  "an address of version 2": {
    ...buildEntryCase({ ...AUTH, auth_url: "$URL/keystone/v2.0" }),
    says: /end auth_url with \/v3/,
  },
  "an address in a variable": buildEntryCase({ ...AUTH, auth_url: "" }, { OS_AUTH_URL: "$URL/keystone/v3" }),
  "no address": { ...buildEntryCase({ ...AUTH, auth_url: "" }), says: /has no auth_url/ },
  "version 2 in a variable": {
    ...buildEntryCase(AUTH, { OS_IDENTITY_API_VERSION: "2" }),
    says: /OS_IDENTITY_API_VERSION/,
  },
  "version 3 in a variable": buildEntryCase(AUTH, { OS_IDENTITY_API_VERSION: "3" }),

  // The environment alone.
  "an openrc file": buildOpenrcCase({ OS_USER_DOMAIN_NAME: "Users", OS_PROJECT_DOMAIN_ID: "default" }),
  "an openrc file without domains": buildOpenrcCase(),
  "an openrc file with old names": buildOpenrcCase({ OS_PROJECT_NAME: "", OS_TENANT_NAME: "tenant" }),
  "an openrc file with both names": buildOpenrcCase({
    OS_TENANT_NAME: "tenant",
    OS_TENANT_ID: "t",
    OS_PROJECT_ID: "p",
  }),
  "an openrc file with a user's ID": {
    ...buildOpenrcCase({ OS_USERNAME: "", OS_USER_ID: "u1" }),
    says: /log in by username/,
  },
  "an openrc file with two tokens": buildOpenrcCase({ OS_TOKEN: "valid", OS_AUTH_TOKEN: "ended" }),
  "an openrc file and a token that was left": {
    ...buildOpenrcCase({ OS_TOKEN: "ended" }),
    says: /unset OS_TOKEN, which overrides the other/,
  },
  "an application credential in variables": buildOpenrcCase({
    OS_USERNAME: "",
    OS_PASSWORD: "",
    OS_PROJECT_NAME: "",
    OS_APPLICATION_CREDENTIAL_ID: "c1",
    OS_APPLICATION_CREDENTIAL_SECRET: "s3cr3t",
  }),
  "nothing at all": { variables: { OS_CLOUD: "" }, says: /neither OS_CLOUD nor OS_AUTH_URL is set/ },

  // Files.
  "a file with another ending": { files: { "clouds.yml": formatClouds(AUTH) }, variables: OS_CLOUD },
  "two files with one name": {
    files: { "clouds.yml": formatClouds({ ...AUTH, username: "yml" }), "clouds.yaml": formatClouds(AUTH) },
    variables: OS_CLOUD,
  },
  "a file that a variable names": {
    files: { "clouds.yaml": formatClouds({ ...AUTH, username: "usual" }), "mine.yaml": formatClouds(AUTH) },
    variables: { ...OS_CLOUD, OS_CLIENT_CONFIG_FILE: "$DIR/mine.yaml" },
  },
  "a variable that names no file": buildEntryCase(AUTH, { OS_CLIENT_CONFIG_FILE: "$DIR/gone.yaml" }),
  "a cloud that is not there": {
    ...buildEntryCase(AUTH),
    choice: { cloud: "cases" },
    says: /no cloud cases; did you mean "case"/,
  },
  "secure.yaml": {
    files: {
      "clouds.yaml": formatClouds(WITHOUT_PASSWORD),
      "secure.yaml": formatClouds({ password: "s3cr3t", username: "other" }),
    },
    variables: OS_CLOUD,
  },
  "secure.yaml of a variable": {
    files: { "clouds.yaml": formatClouds(WITHOUT_PASSWORD), "mine.yaml": formatClouds({ password: "s3cr3t" }) },
    variables: { ...OS_CLOUD, OS_CLIENT_SECURE_FILE: "$DIR/mine.yaml" },
    says: /no password/,
  },
  "a cloud of secure.yaml alone": {
    files: { "clouds.yaml": "clouds: { other: {} }", "secure.yaml": formatClouds(AUTH) },
    variables: OS_CLOUD,
    says: /has no cloud case/,
  },
  "a profile": {
    files: {
      "clouds.yaml": formatClouds({ ...AUTH, auth_url: "" }, { profile: "ours" }),
      "clouds-public.yaml": JSON.stringify({
        "public-clouds": { ours: { auth: { auth_url: AUTH.auth_url, username: "other" }, region_name: "north" } },
      }),
    },
    variables: OS_CLOUD,
  },
  "a profile by its old name": {
    files: {
      "clouds.yaml": formatClouds({ ...AUTH, auth_url: "" }, { cloud: "ours" }),
      "clouds-public.yaml": JSON.stringify({ "public-clouds": { ours: { auth: { auth_url: AUTH.auth_url } } } }),
    },
    variables: OS_CLOUD,
  },
  "a profile that is not there": {
    ...buildEntryCase(AUTH, {}, { profile: "ours" }),
    says: /profile ours, and there is no/,
  },

  // YAML as Go reads it.
  "a password of digits": buildYamlCase(`clouds:
  case:
    auth:
      auth_url: $URL/keystone/v3
      username: 007
      password: 0123456789012345678901
      project_name: 2026-12-21
      user_domain_name: true
      project_domain_name: 1e3
`),
  "nothing, in its two spellings": buildYamlCase(`clouds:
  case:
    auth: { auth_url: $URL/keystone/v3, username: ops, password: "~", project_name: prod, user_id: ~, domain_name: Users }
    region_name:
`),
  "a part of another entry": buildYamlCase(`defaults: &defaults { region_name: north, auth: { username: other } }
clouds:
  case:
    <<: *defaults
    auth: ${JSON.stringify(AUTH)}
`),
  "a wrong entry beside": {
    ...buildYamlCase(`clouds: { case: { auth: ${JSON.stringify(AUTH)} }, other: { verify: "false" } }`),
    says: /other\.verify must be/,
  },
  "a key twice": {
    ...buildYamlCase(`clouds: { case: { auth: ${JSON.stringify(AUTH)}, auth: {} } }`),
    says: /line 1 is not valid YAML/,
  },

  // Regions.
  "a region in the entry": { ...buildEntryCase(AUTH, {}, { region_name: "south" }), catalogue: TWO_REGIONS },
  "a region in a variable": {
    ...buildEntryCase(AUTH, { OS_REGION_NAME: "north" }, { region_name: "south" }),
    catalogue: TWO_REGIONS,
  },
  "a region in the stack": {
    ...buildEntryCase(AUTH, { OS_REGION_NAME: "north" }),
    choice: { region: "south" },
    catalogue: TWO_REGIONS,
  },
  "a region by its description": { ...buildEntryCase(AUTH, {}, { region_name: "the south" }), catalogue: TWO_REGIONS },
  "two regions, and none is chosen": {
    ...buildEntryCase(AUTH, {}, { regions: ["north", "south"] }),
    catalogue: TWO_REGIONS,
  },
  "a region that is not there": buildEntryCase(AUTH, {}, { region_name: "west" }),
  "values of a region": buildEntryCase(
    { ...AUTH, auth_url: "" },
    { OS_REGION_NAME: "north" },
    {
      regions: [
        { name: "south", values: { auth: { auth_url: "http://127.0.0.1:1/v3" } } },
        { name: "north", values: { auth: { auth_url: AUTH.auth_url, username: "there" } } },
      ],
    },
  ),
  "values of a region that only the entry names": {
    ...buildEntryCase(
      { ...AUTH, auth_url: "" },
      {},
      {
        region_name: "north",
        regions: [{ name: "north", values: { auth: { auth_url: AUTH.auth_url } } }],
      },
    ),
    says: /has no auth_url.*OS_REGION_NAME/,
  },
  "Keystone in another region": {
    ...buildEntryCase(AUTH, {}, { region_name: "north" }),
    catalogue: { ...CATALOGUE, identity: [["public", "central", "/identity"]] },
  },

  // Endpoints.
  "an interface in the entry": {
    ...buildEntryCase(AUTH, { OS_INTERFACE: "internal" }, { interface: "internal" }),
    catalogue: INTERNAL,
  },
  "an interface in the variable that counts": {
    ...buildEntryCase(AUTH, { OS_ENDPOINT_TYPE: "internalURL" }),
    catalogue: INTERNAL,
  },
  "an interface that is none": {
    ...buildEntryCase(AUTH, { OS_ENDPOINT_TYPE: "private" }),
    says: /OS_ENDPOINT_TYPE is private/,
  },
  "a version in the catalogue": {
    ...buildEntryCase(AUTH),
    catalogue: {
      ...CATALOGUE,
      network: [["public", "north", "/network/v2.0"]],
      image: [["public", "north", "/image/v2/"]],
      "load-balancer": [["public", "north", "/lb/v2.0"]],
    },
  },
  "Cinder by several names": {
    ...buildEntryCase(AUTH),
    catalogue: {
      compute: CATALOGUE["compute"] ?? [],
      volumev2: [["public", "north", "/volumev2"]],
      volume: [["public", "north", "/volume"]],
      "block-store": [["public", "north", "/block-store"]],
    },
  },

  // Certificates.
  "an authority that nobody knows": { ...buildSecureCase({}), says: /set cacert in clouds\.yaml or OS_CACERT/ },
  "an authority of the machine": buildSecureCase({}, { SSL_CERT_FILE: PKI.authority.path }),
  "an authority in the entry": buildSecureCase({ cacert: PKI.authority.path }),
  "an authority in a variable": buildSecureCase({ cacert: "/nowhere.pem" }, { OS_CACERT: PKI.authority.path }),
  "an authority as a text": buildSecureCase({ cacert: PKI.authority.text }),
  "an authority that is not there": {
    ...buildSecureCase({ cacert: "gone.pem" }),
    says: /gone\.pem of cacert does not exist in the stack/,
  },
  "an authority in the stack's directory": {
    files: { "clouds.yaml": formatClouds(AUTH, { cacert: "ca.pem" }), "ca.pem": PKI.authority.text },
    variables: OS_CLOUD,
    isSecure: true,
  },
  "an authority without a certificate": {
    ...buildSecureCase({ cacert: "/etc/hosts" }),
    says: /\/etc\/hosts has no certificate/,
  },
  "no check of certificates": buildSecureCase({ verify: false }),
  "no check of certificates, in an old word": {
    ...buildYamlCase(`clouds: { case: { auth: ${JSON.stringify(AUTH)}, verify: no } }`),
    isSecure: true,
  },
  "no check of certificates, in a region": {
    ...buildSecureCase({ regions: [{ name: "north", values: { verify: false } }] }, { OS_REGION_NAME: "north" }),
    says: /set cacert/,
  },
  "no check of certificates, in a variable": {
    ...buildSecureCase({}, { OS_INSECURE: "true" }),
    says: /does not read OS_INSECURE/,
  },
  "no check of certificates, and an openrc file": {
    ...buildOpenrcCase({ OS_INSECURE: "true" }),
    isSecure: true,
    says: /does not read OS_INSECURE/,
  },
  "a certificate of the client": buildSecureCase({ verify: false, cert: PKI.certificate.path, key: PKI.key.path }),
  "a certificate of the client in variables": buildSecureCase(
    { verify: false },
    { OS_CERT: PKI.certificate.path, OS_KEY: PKI.key.path },
  ),
  "a certificate of the client without its key": buildSecureCase({ verify: false, cert: PKI.certificate.path }),
};
