import type { DeliveredNotification } from '../../../storage/notifications/notification-record';
import { atMostOne, exactlyOne, hasEither, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  goDurationMs,
  httpConfigField,
  secretText,
  text,
  textOr,
  textOrMessage,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The default `priority` template: 2 (emergency) for firing alerts, and 0 (normal) for resolved alerts. */
export const DEFAULT_PRIORITY = '{{ if eq .Status "firing" }}2{{ else }}0{{ end }}';

/**
 * Returns the Pushover API path that cancels the repeating emergency alarm started by an earlier notification. Returns
 * '' if no alarm is repeating.
 */
export function getCancelEmergencyPath(lastNotified: DeliveredNotification | null | undefined): string {
  return String(lastNotified?.receiverData?.['stopPath'] ?? '');
}

/** Source: Alertmanager configuration, `pushover_config`. */
export const pushover = integrationSettings({
  sendResolved: true,
  isRinging: (lastNotified) => getCancelEmergencyPath(lastNotified) !== '',
  contentSettings: ['title', 'message'],
  fields: {
    httpConfig: httpConfigField,
    userKey: secretText,
    userKeyFile: file,
    token: secretText,
    tokenFile: file,
    title: textOrMessage('pushover.default.title', 'title'),
    message: textOrMessage('pushover.default.message', 'push'),
    url: textOr('{{ template "pushover.default.url" . }}'),
    urlTitle: text,
    device: text,
    sound: text,
    priority: textOr(DEFAULT_PRIORITY),
    retryMs: goDurationMs(60_000),
    expireMs: goDurationMs(3_600_000),
    /** How long until Pushover deletes the message. If it is 0, the message never expires. */
    ttlMs: goDurationMs(0),
    html: flag,
    monospace: flag,
  },
  checks: (own) => [
    exactlyOne(own, 'userKey'),
    atMostOne(own, 'token'),
    [own.html && own.monospace, 'at most one of monospace & html must be configured'],
  ],
  inherit: (own, global) => ownOrGlobal(own, 'token', global, 'pushover_token'),
  checksWithGlobal: (config) => [[!hasEither(config, 'token'), 'one of token or token_file must be configured']],
});

export type PushoverConfig = ConfigOf<typeof pushover>;
