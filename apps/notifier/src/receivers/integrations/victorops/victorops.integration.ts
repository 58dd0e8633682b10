import { joinUrl } from '@tocsin/go/net/url';
import type { DeliveryOutcome } from '../../delivery';
import { sendInOrder, sendJson } from '../../sending/http.sender';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { type FieldRules, renderField } from '../../templates/field-rules';
import type { Rendering } from '../../templates/rendering';
import type { VictoropsConfig } from './victorops.schema';

/** Posts messages to VictorOps. The API key and the routing key are part of the URL. */
export async function send(config: VictoropsConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const key = await loadSetting(config, 'apiKey');
  const { url, messages } = attempt.render((rendering) => ({
    url: joinUrl(config.apiUrl, `${key}/${rendering.required(config.routingKey, 'routing key')}`),
    messages: buildVictoropsMessages(config, rendering),
  }));
  return sendInOrder(messages, (message) => sendJson(attempt, url, message, { secrets: [key] }));
}

/** VictorOps's length limits for message fields. The limit for `message` is the same as in Alertmanager. */
const RULES = { message: { max: 20_480 }, other: { max: 1024 } } satisfies Record<string, FieldRules>;

/** Message types of firing alerts. */
const TYPES: readonly string[] = ['INFO', 'WARNING', 'CRITICAL'];

/** Builds the request bodies, in the order in which they must be sent. */
export function buildVictoropsMessages(
  config: VictoropsConfig,
  rendering: Rendering,
): readonly ReadonlyMap<string, string>[] {
  const message = buildVictoropsMessage(config, rendering);
  const { unacknowledgedNote, keyHash } = rendering.facts;
  if (unacknowledgedNote === '') return [message];
  // The incident is acknowledged, but some of its alerts are not. VictorOps doesn't page for an acknowledged incident,
  // so Tocsin resolves that incident, and the message then opens a new incident.
  const end = { message_type: 'RECOVERY', entity_id: keyHash, state_message: unacknowledgedNote };
  return [new Map(Object.entries(end)), message];
}

/** Builds the body of one request. Source: Alertmanager, `victorops`. */
export function buildVictoropsMessage(config: VictoropsConfig, rendering: Rendering): ReadonlyMap<string, string> {
  const own = Object.entries(config.customFields).map(
    ([name, source]) => [name, renderField(rendering, source, RULES.message)] as const,
  );
  const { acknowledgement } = rendering.facts.notification;
  return new Map([
    ['message_type', getType(config, rendering)],
    ['entity_id', rendering.facts.keyHash],
    ['entity_display_name', renderField(rendering, config.entityDisplayName, RULES.other, 'subject')],
    ['state_message', renderField(rendering, config.stateMessage, RULES.message, 'body')],
    ['monitoring_tool', renderField(rendering, config.monitoringTool, RULES.other)],
    ...own,
    ...Object.entries(acknowledgement ? { ack_author: acknowledgement.by, ack_message: acknowledgement.note } : {}),
  ]);
}

function getType({ messageType }: VictoropsConfig, rendering: Rendering): string {
  const type = rendering.text(messageType);
  if (rendering.facts.notification.acknowledgement !== undefined) return 'ACKNOWLEDGEMENT';
  if (rendering.facts.state === 'unknown') return 'INFO';
  if (rendering.facts.status === 'resolved') return 'RECOVERY';
  return TYPES.includes(type) ? type : 'CRITICAL';
}
