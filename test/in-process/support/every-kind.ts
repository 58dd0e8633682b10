import type { FakeServices } from './fake-services';

export function pushover(services: FakeServices, user_key: string, more = {}): object {
  return { user_key, token: 't', http_config: services.throughProxy, ...more };
}

export function slackApp(at: string, more = {}): object {
  return { app_token: 't', app_url: `${at}/chat.postMessage`, update_message: true, send_resolved: true, ...more };
}

/** Returns a receiver with every kind of integration, each configured to wake someone. */
export function everyKind(name: string, services: FakeServices): object {
  const at = (row: string): string => `${services.http.origin()}/${name}/${row}`;
  const send_resolved = true;
  const priority = { priority: 'urgent', persistent_notifications: true };
  const sigv4 = { region: 'eu-west-1', access_key: 'a', secret_key: 's' };
  const mail = { smarthost: `127.0.0.1:${services.smtp.port}`, from: 't@x.org', require_tls: false, send_resolved };
  return {
    name,
    pagerduty_configs: [{ url: at('pagerduty'), routing_key: 'k' }],
    opsgenie_configs: [{ api_url: at('opsgenie'), api_key: 'k' }],
    victorops_configs: [{ api_url: at('victorops'), api_key: 'k', routing_key: 'r' }],
    incidentio_configs: [{ url: at('incidentio'), alert_source_token: 't' }],
    jira_configs: [{ api_url: at('jira'), project: 'OPS', issue_type: 'Bug', resolve_transition: 'Done' }],
    slack_configs: [{ api_url: at('slack'), pretext: '<!channel>', send_resolved }, slackApp(at('slack-app'))],
    msteams_configs: [{ webhook_url: at('msteams') }],
    msteamsv2_configs: [{ webhook_url: at('msteamsv2') }],
    discord_configs: [{ webhook_url: at('discord'), content: '@everyone' }],
    mattermost_configs: [{ webhook_url: at('mattermost'), pretext: '@channel', priority }],
    rocketchat_configs: [{ api_url: at('rocketchat'), token: 't', token_id: 'i', send_resolved }],
    webex_configs: [{ api_url: at('webex'), room_id: 'r', http_config: { authorization: { credentials: 't' } } }],
    wechat_configs: [{ api_url: at('wechat'), api_secret: 's', corp_id: 'c', send_resolved }],
    dingtalk_configs: [{ webhook_url: at('dingtalk'), mentions: ['carol'] }],
    feishu_configs: [{ webhook_url: at('feishu'), mentions: ['carol'] }],
    wecom_configs: [{ webhook_url: at('wecom'), mentions: ['carol'] }],
    googlechat_configs: [{ webhook_url: at('googlechat'), mentions: ['carol'] }],
    telegram_configs: [{ api_url: at('telegram'), bot_token: 'token', chat_id: 1 }],
    pushover_configs: [pushover(services, name, { token: name, sound: 'siren' })],
    ntfy_configs: [{ api_url: services.http.origin(), topic: name }],
    twilio_configs: [
      { api_url: at('twilio'), account_sid: 'AC1', auth_token: 't', from: '+12025550100', to: '+12025550123' },
    ],
    sns_configs: [{ api_url: at('sns'), topic_arn: 'arn:aws:sns:eu-west-1:1:ops', sigv4 }],
    email_configs: [{ ...mail, to: `${name}@x.org`, headers: { 'X-Priority': '1' } }],
    webhook_configs: [
      { url: at('webhook'), send_acknowledgements: true },
      { url: at('payload'), payload: { text: '{{ .Status }}' } },
      { url: at('payload-type'), payload: { text: '{{ .NotificationType }}' } },
    ],
  };
}
