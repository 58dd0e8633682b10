import { type FlagSection, integer, optIn, optOut, text, texts } from '../command-line/flag';

/** Also for commands that query the datasource themselves. Source of most names: vmalert. */
export const DATASOURCE_FLAGS: FlagSection = {
  title: 'Datasource',
  flags: [
    texts(
      'datasource.url',
      'URL',
      'URL of Prometheus or a compatible query API, instead of the built-in metrics source. Several URLs must have the same data: if one fails, the next one is used.',
    ),
    { name: 'datasource.timeout', kind: 'duration', default: '30s', help: 'Timeout of a query.' },
    {
      name: 'datasource.max-concurrency',
      kind: 'integer',
      default: '100',
      help: 'Maximum number of concurrent queries.',
    },
    {
      name: 'datasource.max-response-bytes',
      kind: 'integer',
      default: '268435456',
      help: 'Maximum response size; larger responses fail the rule.',
    },
    text('datasource.tenant', 'NAME', 'Tenant of Mimir, Cortex or Thanos: header X-Scope-OrgID.'),
    text('datasource.headers', 'NAME:VALUE^^…', 'Additional headers, separated by ^^.'),
    text('datasource.basic-auth.username', 'NAME', 'User name for basic authentication.'),
    text('datasource.basic-auth.username-file', 'PATH', 'File with the user name, read for each query.'),
    text(
      'datasource.basic-auth.password',
      'TEXT',
      'Password. Other users of this machine can see flags: prefer a file or the environment, also for the secrets below.',
    ),
    text('datasource.basic-auth.password-file', 'PATH', 'File with the password, read for each query.'),
    text('datasource.bearer-token', 'TEXT', 'Bearer token.'),
    text('datasource.bearer-token-file', 'PATH', 'File with the bearer token, read for each query.'),
    text('datasource.oauth2.token-url', 'URL', 'OAuth 2.0 token URL.'),
    text('datasource.oauth2.client-id', 'TEXT', 'OAuth 2.0 client ID.'),
    text('datasource.oauth2.client-secret', 'TEXT', 'OAuth 2.0 client secret.'),
    text('datasource.oauth2.client-secret-file', 'PATH', 'File with the client secret, read when it is needed.'),
    text('datasource.oauth2.scopes', 'NAME;…', 'Scopes, separated by semicolons.'),
    text('datasource.oauth2.endpoint-params', 'JSON', 'Additional parameters (JSON object of strings).'),
    text('datasource.tls-ca-file', 'PATH', 'CA certificate. Default: system CAs.'),
    text('datasource.tls-cert-file', 'PATH', 'Client certificate; reloaded on change.'),
    text('datasource.tls-key-file', 'PATH', 'Key of the client certificate.'),
    text('datasource.tls-server-name', 'NAME', 'Expected server name. Default: the host of the URL.'),
    optIn('datasource.tls-insecure-skip-verify', 'Do not verify the server certificate (insecure).'),
    text('datasource.http-config-file', 'PATH', 'http_config file, instead of the flags above; may name a proxy.'),
  ],
};

/** For the evaluator. `check rules` accepts them, too. */
export const DATASOURCE_SERVER_FLAGS: FlagSection = {
  ...DATASOURCE_FLAGS,
  flags: [
    ...DATASOURCE_FLAGS.flags,
    integer(
      'datasource.rules-per-query',
      50,
      'How many rules of a group to join in a query. 1 queries each rule separately.',
    ),
    text('datasource.public-url', 'URL', 'External URL of the datasource, for links in alerts.'),
    optOut(
      'datasource.serve-queries',
      "Proxy the datasource's query API with the credentials above, so that Grafana needs one URL.",
    ),
  ],
};
