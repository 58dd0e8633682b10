import { type EchoServers } from '../support/echo-server';

/** Where receivers are. */
export interface Places {
  readonly http: Pick<EchoServers['http'], 'origin'>;
  readonly proxy: Pick<EchoServers['proxy'], 'origin'>;
  readonly rejectingProxy: Pick<EchoServers['rejectingProxy'], 'origin'>;
  readonly smtp: Pick<EchoServers['smtp'], 'port'>;
}

/** Writes a file with this content and returns its path. */
export type WriteFile = (text: string) => string;

const toSigningSecret = (name: string): string => `whsec_${`CANARY${name}`.padEnd(32, '0')}`;

/** A configuration with every kind of receiver. Each secret is set once inline and once in a file. All have their own
 *  values, which contain CANARY. */
export function echoedConfig(servers: Places, file: WriteFile): string {
  const at = servers.http.origin();
  const through = {
    proxy_url: servers.proxy.origin().replace('//', '//me:CANARY-proxy@'),
    proxy_connect_header: { 'X-Proxy-Key': ['CANARY-connect'] },
    tls_config: { insecure_skip_verify: true },
  };
  const refused = {
    ...through,
    proxy_url: servers.rejectingProxy.origin().replace('//', '//me:CANARY-refused-proxy@'),
  };
  const inFile = (name: string): string => file(`CANARY-${name}-file`);
  const url = (name: string): string => `${at}/${name}/CANARY-${name}?key=CANARY-${name}-query`;
  const urlFile = (name: string): string => file(`${at}/${name}/CANARY-${name}-file`);
  const oauth = { client_id: 'me', token_url: `${at}/token`, endpoint_params: { audience: 'us' } };
  const http: readonly object[] = [
    { basic_auth: { username: 'me', password: 'CANARY-basic' } },
    { basic_auth: { username: 'me', password_file: inFile('basic') } },
    { authorization: { type: 'Key', credentials: 'CANARY-credentials' } },
    { authorization: { credentials_file: inFile('credentials') } },
    { bearer_token: 'CANARY-bearer' },
    { bearer_token_file: inFile('bearer') },
    { oauth2: { ...oauth, client_secret: 'CANARY-client' } },
    { oauth2: { ...oauth, client_secret_file: inFile('client') } },
    { http_headers: { 'X-Key': { secrets: ['CANARY-header'] }, 'X-Other': { files: [inFile('header')] } } },
    through,
    refused,
  ];
  const receiver = {
    webhook_configs: [
      { url: url('webhook'), signing: { secrets: [toSigningSecret('new'), toSigningSecret('old')] } },
      { url_file: urlFile('webhook'), signing: { secret_files: [file(toSigningSecret('file'))] } },
      { url: `${at.replace('//', '//me:CANARY-of-url@')}/webhook` },
      ...http.map((http_config) => ({ url: `${at}/webhook`, http_config })),
      { url: 'https://elsewhere.test/CANARY-secure', http_config: through },
      { url: 'https://elsewhere.test/CANARY-secure', http_config: refused },
    ],
    discord_configs: [{ webhook_url: url('discord') }, { webhook_url_file: urlFile('discord') }],
    dingtalk_configs: [
      { webhook_url: url('dingtalk'), secret: 'CANARY-dingtalk-secret' },
      { webhook_url_file: urlFile('dingtalk'), secret_file: inFile('dingtalk-secret') },
    ],
    feishu_configs: [
      { webhook_url: url('feishu'), secret: 'CANARY-feishu-secret' },
      { webhook_url_file: urlFile('feishu'), secret_file: inFile('feishu-secret') },
    ],
    wecom_configs: [{ webhook_url: url('wecom') }, { webhook_url_file: urlFile('wecom') }],
    googlechat_configs: [{ webhook_url: url('googlechat') }, { webhook_url_file: urlFile('googlechat') }],
    email_configs: [
      { auth_password: 'CANARY-mail' },
      { auth_password_file: inFile('mail') },
      { auth_secret: 'CANARY-mail-secret' },
      { auth_secret_file: inFile('mail-secret') },
    ].map((secret) => ({ to: 'a@example.test', auth_username: 'me', ...secret })),
    incidentio_configs: [
      { url: `${at}/incidentio`, alert_source_token: 'CANARY-incident' },
      { url_file: urlFile('incidentio'), alert_source_token_file: inFile('incident') },
    ],
    jira_configs: [
      { basic_auth: { username: 'me', password: 'CANARY-jira' } },
      { basic_auth: { username: 'me', password_file: inFile('jira') } },
    ].map((http_config) => ({ api_url: `${at}/jira`, project: 'OPS', issue_type: 'Bug', http_config })),
    mattermost_configs: [{ webhook_url: url('mattermost') }, { webhook_url_file: urlFile('mattermost') }],
    msteams_configs: [{ webhook_url: url('msteams') }, { webhook_url_file: urlFile('msteams') }],
    msteamsv2_configs: [{ webhook_url: url('msteamsv2') }, { webhook_url_file: urlFile('msteamsv2') }],
    ntfy_configs: [{ token: 'CANARY-ntfy' }, { token_file: inFile('ntfy') }].map((token) => ({
      // ntfy has no other path.
      api_url: `${at}/?ntfy`,
      topic: 'CANARY-topic',
      actions: [{ action: 'http', label: 'a', url: `${at}/a`, headers: { 'X-Key': 'CANARY-action' } }],
      ...token,
    })),
    opsgenie_configs: [
      { api_url: `${at}/opsgenie`, api_key: 'CANARY-opsgenie' },
      { api_url: `${at}/opsgenie`, api_key_file: inFile('opsgenie'), update_alerts: true },
    ],
    pagerduty_configs: [
      { routing_key: 'CANARY-routing' },
      { routing_key_file: inFile('routing') },
      { service_key: 'CANARY-service', url: `${at}/pagerduty` },
      { service_key_file: inFile('service'), url: `${at}/pagerduty` },
    ].map((key) => ({ url: `${at}/pagerduty`, ...key })),
    pushover_configs: [
      { user_key: 'CANARY-user', token: 'CANARY-pushover', http_config: through },
      { user_key_file: inFile('user'), token_file: inFile('pushover'), http_config: through },
    ],
    rocketchat_configs: [
      { api_url: `${at}/rocketchat`, token_id: 'CANARY-rocket-id', token: 'CANARY-rocket' },
      { api_url: `${at}/rocketchat`, token_id_file: inFile('rocket-id'), token_file: inFile('rocket') },
    ],
    slack_configs: [
      { channel: 'a', api_url: url('slack') },
      { channel: 'a', api_url_file: urlFile('slack') },
      { channel: 'a', app_token: 'CANARY-app', http_config: through },
      { channel: 'a', app_token_file: inFile('app'), http_config: through },
    ],
    sns_configs: [
      {
        api_url: `${at}/sns`,
        topic_arn: 'arn:aws:sns:us-east-2:1:a',
        sigv4: { region: 'us-east-2', access_key: 'a', secret_key: 'CANARY-sns' },
      },
    ],
    telegram_configs: [
      { api_url: `${at}/telegram`, chat_id: 1, bot_token: '1:CANARY-bot' },
      { api_url: `${at}/telegram`, chat_id: 1, bot_token_file: inFile('bot') },
    ],
    twilio_configs: [{ auth_token: 'CANARY-twilio' }, { auth_token_file: inFile('twilio') }].map((token) => ({
      api_url: `${at}/twilio`,
      account_sid: 'AC1',
      from: '+12025550100',
      to: '+12025550123',
      ...token,
    })),
    victorops_configs: [
      { api_url: `${at}/victorops`, routing_key: 'a', api_key: 'CANARY-victorops' },
      { api_url: `${at}/victorops`, routing_key: 'a', api_key_file: inFile('victorops') },
    ],
    webex_configs: [{ credentials: 'CANARY-webex' }, { credentials_file: inFile('webex') }].map((authorization) => ({
      api_url: `${at}/webex`,
      room_id: 'a',
      http_config: { authorization },
    })),
    wechat_configs: [
      { api_url: `${at}/wechat`, corp_id: 'us', api_secret: 'CANARY-wechat' },
      { api_url: `${at}/wechat`, corp_id: 'us', api_secret_file: inFile('wechat') },
    ],
  };
  return JSON.stringify({
    global: { smtp_from: 'b@example.test', smtp_smarthost: `127.0.0.1:${servers.smtp.port}`, smtp_require_tls: false },
    route: { receiver: 'all', group_by: ['alertname'], group_wait: '1s', group_interval: '2s', repeat_interval: '5m' },
    receivers: [{ name: 'all', ...receiver }],
  });
}
