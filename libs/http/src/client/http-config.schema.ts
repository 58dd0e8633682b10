import { hasEntries } from '@tocsin/common/records';
import {
  any,
  bool,
  custom,
  type Decoded,
  type Decoder,
  listOrEmpty,
  mapOrEmpty,
  object,
  optional,
  secret,
  string,
  withDefault,
} from '@tocsin/config/decode';
import { Secret } from '@tocsin/config/secret';
import { toCanonicalHeaderName } from '@tocsin/go/encoding/header-name';
import { quote } from '@tocsin/go/text/quote';
import {
  type Authorization,
  DEFAULT_HTTP_CONFIG,
  type HttpConfig,
  type OAuth2,
  type ProxyConfig,
  findProxyUrlProblem,
  SIGNED_GRANT,
  type SignedGrant,
} from './http-config';
import { NO_SECRET_MANAGER, type ValidationRules, hasSeveral, tlsConfig, listViolations } from './tls-config.schema';
import { checkHttpUrl } from './url.schema';

const text = withDefault(string, '');
const texts = listOrEmpty(text);
const secrets = listOrEmpty(secret);

const basicAuth = object({
  username: text,
  username_file: text,
  username_ref: text,
  password: secret,
  password_file: text,
  password_ref: text,
});

const authorization = object({ type: text, credentials: secret, credentials_file: text, credentials_ref: text });

const proxyUrl: Decoder<Secret> = withDefault(
  custom(string, (value, report) => {
    const problem = value === '' ? null : findProxyUrlProblem(value);
    return problem === null ? new Secret(value) : report(problem);
  }),
  new Secret(''),
);

const proxyFields = {
  proxy_url: proxyUrl,
  no_proxy: text,
  proxy_from_environment: withDefault(bool, false),
  proxy_connect_header: mapOrEmpty(secrets),
};

/** The fields for the JWT bearer grant. They are ignored with any other `grant_type`. */
const signedGrantFields = {
  client_certificate_key_id: text,
  client_certificate_key: secret,
  client_certificate_key_file: text,
  client_certificate_key_ref: text,
  signature_algorithm: text,
  iss: text,
  audience: text,
  claims: mapOrEmpty(any),
};

const oauth2 = object({
  client_id: text,
  client_secret: secret,
  client_secret_file: text,
  client_secret_ref: text,
  grant_type: text,
  ...signedGrantFields,
  scopes: texts,
  token_url: text,
  endpoint_params: mapOrEmpty(text),
  tls_config: tlsConfig,
  ...proxyFields,
});

const header = withDefault(object({ values: texts, secrets, files: texts }), {
  values: [],
  secrets: [],
  files: [],
});

/** Additional headers by name. */
export const httpHeaders = mapOrEmpty(header);

const fields = object({
  basic_auth: optional(basicAuth),
  authorization: optional(authorization),
  oauth2: optional(oauth2),
  bearer_token: secret,
  bearer_token_file: text,
  tls_config: tlsConfig,
  follow_redirects: withDefault(bool, true),
  enable_http2: withDefault(bool, true),
  ...proxyFields,
  http_headers: httpHeaders,
});

type Fields = Decoded<typeof fields>;

/** An `http_config` section. Source: prometheus/common `config.HTTPClientConfig`. */
export const httpConfig: Decoder<HttpConfig> = custom(fields, (raw, report) => {
  const problems = [
    ...authProblems(raw),
    ...(raw.oauth2 ? oauth2Problems(raw.oauth2) : []),
    ...proxyProblems(raw),
    ...headerProblems(raw),
  ];
  for (const problem of problems) report(problem);
  return problems.length > 0 ? undefined : toHttpConfig(raw);
});

/** Decodes a standalone `oauth2` section into an `HttpConfig` that has defaults for everything else. */
export const onlyOAuth2: Decoder<HttpConfig> = custom(oauth2, (raw, report) => {
  const problems = oauth2Problems(raw);
  for (const problem of problems) report(problem);
  return problems.length > 0 ? undefined : { ...DEFAULT_HTTP_CONFIG, oauth2: toOAuth2(raw) };
});

function authProblems(raw: Fields): string[] {
  const token = raw.bearer_token.reveal();
  const hasToken = token !== '' || raw.bearer_token_file !== '';
  const sections = [raw.basic_auth, raw.authorization, raw.oauth2].filter((section) => section !== undefined);
  return [
    ...listViolations([
      [hasSeveral(token, raw.bearer_token_file), 'at most one of bearer_token & bearer_token_file must be configured'],
      [
        hasToken && (raw.basic_auth !== undefined || raw.oauth2 !== undefined),
        'at most one of basic_auth, oauth2, bearer_token & bearer_token_file must be configured',
      ],
    ]),
    ...(raw.basic_auth ? basicAuthProblems(raw.basic_auth) : []),
    ...(raw.authorization ? authorizationProblems(raw.authorization, hasToken) : []),
    ...listViolations([[sections.length > 1, 'at most one of basic_auth, oauth2 & authorization must be configured']]),
  ];
}

function basicAuthProblems(raw: Decoded<typeof basicAuth>): string[] {
  return listViolations([
    [
      hasSeveral(raw.username, raw.username_file, raw.username_ref),
      'at most one of basic_auth username, username_file & username_ref must be configured',
    ],
    [
      hasSeveral(raw.password.reveal(), raw.password_file, raw.password_ref),
      'at most one of basic_auth password, password_file & password_ref must be configured',
    ],
    [raw.username_ref + raw.password_ref !== '', NO_SECRET_MANAGER],
  ]);
}

function authorizationProblems(raw: Decoded<typeof authorization>, hasToken: boolean): string[] {
  return listViolations([
    [hasToken, 'authorization is not compatible with bearer_token & bearer_token_file'],
    [
      hasSeveral(raw.credentials.reveal(), raw.credentials_file, raw.credentials_ref),
      'at most one of authorization credentials & credentials_file must be configured',
    ],
    [
      raw.type.trim().toLowerCase() === 'basic',
      'authorization type cannot be set to "basic", use "basic_auth" instead',
    ],
    [raw.credentials_ref !== '', NO_SECRET_MANAGER],
  ]);
}

function oauth2Problems(raw: Decoded<typeof oauth2>): string[] {
  return [
    ...listViolations([
      [raw.client_id === '', 'oauth2 client_id must be configured'],
      [raw.token_url === '', 'oauth2 token_url must be configured'],
      [raw.token_url !== '' && !checkHttpUrl(raw.token_url).ok, 'oauth2 token_url must be an http or https URL'],
    ]),
    ...listViolations(raw.grant_type === SIGNED_GRANT ? signedGrantRules(raw) : clientSecretRules(raw)),
    ...proxyProblems(raw),
  ];
}

function clientSecretRules(raw: Decoded<typeof oauth2>): ValidationRules {
  return [
    [
      hasSeveral(raw.client_secret.reveal(), raw.client_secret_file, raw.client_secret_ref),
      'at most one of oauth2 client_secret, client_secret_file & client_secret_ref must be configured',
    ],
    [raw.client_secret_ref !== '', NO_SECRET_MANAGER],
  ];
}

function signedGrantRules(raw: Decoded<typeof oauth2>): ValidationRules {
  const keys = [raw.client_certificate_key.reveal(), raw.client_certificate_key_file, raw.client_certificate_key_ref];
  return [
    [
      hasSeveral(...keys),
      'at most one of oauth2 client_certificate_key, client_certificate_key_file & client_certificate_key_ref must be configured',
    ],
    [
      keys.join('') === '',
      'oauth2 client_certificate_key or client_certificate_key_file must be configured with this grant_type',
    ],
    [raw.client_certificate_key_ref !== '', NO_SECRET_MANAGER],
    [
      raw.signature_algorithm !== '' && !isAlgorithm(raw.signature_algorithm),
      'valid signature algorithms are RS256, RS384 and RS512',
    ],
  ];
}

function isAlgorithm(name: string): name is SignedGrant['algorithm'] {
  return name === 'RS256' || name === 'RS384' || name === 'RS512';
}

function proxyProblems(raw: Pick<Fields, keyof typeof proxyFields>): string[] {
  const hasUrl = raw.proxy_url.reveal() !== '';
  const fromEnvironment = raw.proxy_from_environment;
  return listViolations([
    [
      hasEntries(raw.proxy_connect_header) && !fromEnvironment && !hasUrl,
      'if proxy_connect_header is configured, proxy_url or proxy_from_environment must also be configured',
    ],
    [fromEnvironment && hasUrl, 'if proxy_from_environment is configured, proxy_url must not be configured'],
    [
      fromEnvironment && raw.no_proxy !== '',
      'if proxy_from_environment is configured, no_proxy must not be configured',
    ],
    [
      !fromEnvironment && !hasUrl && raw.no_proxy !== '',
      'if no_proxy is configured, proxy_url must also be configured',
    ],
  ]);
}

/** Headers that are set by the client or by receivers, in lower case. Source: Prometheus `config.reservedHeaders`. */
export const RESERVED_HEADERS: ReadonlySet<string> = new Set([
  ...['authorization', 'host', 'content-encoding', 'content-length', 'content-type', 'user-agent', 'connection'],
  ...['keep-alive', 'proxy-authenticate', 'proxy-authorization', 'www-authenticate', 'accept-encoding'],
  ...['x-prometheus-remote-write-version', 'x-prometheus-remote-read-version', 'x-prometheus-scrape-timeout-seconds'],
  ...['x-amz-date', 'x-amz-security-token', 'x-amz-content-sha256'],
]);

function headerProblems(raw: Fields): string[] {
  return Object.keys(raw.http_headers)
    .filter((name) => RESERVED_HEADERS.has(name.toLowerCase()))
    .map((name) => `setting header ${quote(toCanonicalHeaderName(name))} is not allowed`);
}

function toHttpConfig(raw: Fields): HttpConfig {
  const { basic_auth: basic, oauth2: oauth } = raw;
  return {
    basicAuth: basic
      ? {
          username: basic.username,
          usernameFile: basic.username_file,
          password: basic.password,
          passwordFile: basic.password_file,
        }
      : null,
    authorization: toAuthorization(raw),
    oauth2: oauth ? toOAuth2(oauth) : null,
    tls: raw.tls_config,
    followRedirects: raw.follow_redirects,
    enableHttp2: raw.enable_http2,
    proxy: toProxyConfig(raw),
    headers: raw.http_headers,
  };
}

/** `bearer_token` and `bearer_token_file` are the old form of `authorization`. */
function toAuthorization(raw: Fields): Authorization | null {
  const auth = raw.authorization;
  if (auth) {
    const type = auth.type.trim() || 'Bearer';
    return { type, credentials: auth.credentials, credentialsFile: auth.credentials_file };
  }
  if (raw.bearer_token.reveal() === '' && raw.bearer_token_file === '') return null;
  return { type: 'Bearer', credentials: raw.bearer_token, credentialsFile: raw.bearer_token_file };
}

function toOAuth2(raw: Decoded<typeof oauth2>): OAuth2 {
  return {
    clientId: raw.client_id,
    clientSecret: raw.client_secret,
    clientSecretFile: raw.client_secret_file,
    signedGrant: raw.grant_type === SIGNED_GRANT ? toSignedGrant(raw) : null,
    scopes: raw.scopes,
    tokenUrl: raw.token_url,
    endpointParams: raw.endpoint_params,
    tls: raw.tls_config,
    proxy: toProxyConfig(raw),
  };
}

function toSignedGrant(raw: Decoded<typeof oauth2>): SignedGrant {
  return {
    key: raw.client_certificate_key,
    keyFile: raw.client_certificate_key_file,
    keyId: raw.client_certificate_key_id,
    algorithm: isAlgorithm(raw.signature_algorithm) ? raw.signature_algorithm : 'RS256',
    issuer: raw.iss,
    audience: raw.audience,
    claims: raw.claims,
  };
}

function toProxyConfig(raw: Pick<Fields, keyof typeof proxyFields>): ProxyConfig {
  return {
    url: raw.proxy_url,
    noProxy: raw.no_proxy,
    fromEnvironment: raw.proxy_from_environment,
    connectHeader: raw.proxy_connect_header,
  };
}
