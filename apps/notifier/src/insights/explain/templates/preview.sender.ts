import { isRecord, parseJson } from '@tocsin/common/json';
import { HIDDEN, Secret } from '@tocsin/config/secret';
import { type Result, toFailure } from '@tocsin/go/failure';
import { buildIntegration, loadEngines } from '../../../receivers/configured.integration';
import { importSender, type IntegrationConfig } from '../../../receivers/integration-kinds';
import { buildEmail, type EmailHeader } from '../../../receivers/integrations/email/email-message';
import type { EmailConfig } from '../../../receivers/integrations/email/email.schema';
import { buildSnsMessage } from '../../../receivers/integrations/sns/sns-message';
import {
  type Attempt,
  DELIVERED,
  type HttpAttempt,
  NotSent,
  type OutgoingContext,
  rejected,
  type RequestBody,
  type Sender,
} from '../../../receivers/sending/sender';
import { toYamlKey } from '../../../receivers/settings/checks';
import type { MessageConfig } from '../../../receivers/default-message';
import type { DeliveryOutcome } from '../../../receivers/delivery';
import type { Notification } from '../../../receivers/integration';

/** An email, whose `html` is null if it has only text, or the decoded content of each request to a service. */
export type MessagePreview =
  | {
      readonly kind: 'email';
      readonly headers: readonly EmailHeader[];
      readonly text: string;
      readonly html: string | null;
    }
  | { readonly kind: 'requests'; readonly bodies: readonly unknown[] };

/**
 * Returns what an integration would send, without opening a connection or a file. Secrets appear as `<secret>`. Returns
 * a failure if the integration would send the fallback message, or couldn't build a message at all.
 */
export async function previewMessage(
  receiver: string,
  integration: IntegrationConfig,
  notification: Notification,
  config: MessageConfig,
  outgoing: OutgoingContext,
): Promise<Result<{ preview: MessagePreview }>> {
  let preview: MessagePreview = { kind: 'requests', bodies: [] };
  class PreviewSender implements Sender {
    async send(attempt: Attempt): Promise<DeliveryOutcome> {
      preview = await captureMessage(integration, attempt, outgoing.clock.nowMs());
      return DELIVERED;
    }

    async close(): Promise<void> {}
  }
  const engines = await loadEngines(integration, config, notification.isForPerson === true);
  const built = buildIntegration(receiver, integration, { ...outgoing, ...engines }, { Sender: PreviewSender });
  const outcome = await built.notify(notification, new AbortController().signal);
  if (outcome.kind !== 'delivered') return toFailure(`the notification would fail: ${outcome.message}`);
  if (outcome.fallbackReason === undefined) return { ok: true, preview };
  return toFailure(`template error, the fallback message would be sent: ${outcome.fallbackReason}`);
}

/** Throws `NotSent` if the integration can't build a message. */
async function captureMessage(
  integration: IntegrationConfig,
  attempt: Attempt,
  nowMs: number,
): Promise<MessagePreview> {
  if (integration.kind === 'email') return captureEmail(integration.config, attempt, nowMs);
  if (integration.kind === 'sns') {
    const { input } = attempt.render((rendering) => buildSnsMessage(integration.config, rendering, () => 'sample'));
    return { kind: 'requests', bodies: [input] };
  }
  checkSecretTemplates(integration, attempt);
  return { kind: 'requests', bodies: await captureRequests(integration, attempt, nowMs) };
}

function captureEmail(config: EmailConfig, attempt: Attempt, nowMs: number): MessagePreview {
  const email = attempt.render((rendering) => buildEmail(config, rendering, nowMs));
  if (!email.ok) throw new NotSent(rejected(email.error));
  const readPart = (type: string) => email.parts.find((part) => part.type === type)?.body.toString() ?? null;
  return { kind: 'email', headers: email.headers, text: readPart('text/plain') ?? '', html: readPart('text/html') };
}

/** Throws `NotSent` if a secret, such as a webhook's URL, is a broken template. The integration never sees those. */
function checkSecretTemplates({ config }: IntegrationConfig, attempt: Attempt): void {
  for (const [name, value] of Object.entries(config)) {
    if (value instanceof Secret) attempt.render((rendering) => rendering.secret(value.reveal(), toYamlKey(name)));
  }
}

/** Runs an HTTP-based integration, and returns the content of the requests that would change something. */
async function captureRequests(
  { kind, config }: IntegrationConfig,
  attempt: Attempt,
  nowMs: number,
): Promise<unknown[]> {
  const code = await importSender(kind);
  if (!('send' in code)) throw new Error(`${kind} has its own transport, but no preview`);
  // Before they write, WeChat asks for a token, and Jira for the group's issue.
  const isFirst = attempt.notification.reason === 'first notification';
  const response = JSON.stringify({ access_token: HIDDEN, issues: isFirst ? [] : [{ key: 'SAMPLE-1' }] });
  const bodies: unknown[] = [];
  const request: HttpAttempt['request'] = async (_method, url, { body = '', isReadOnly } = {}) => {
    if (isReadOnly !== true) bodies.push(decodeRequest(url, body));
    return { kind: 'response', status: 200, headers: {}, body: response, truncated: false };
  };
  const outcome = await code.send(replaceSecrets(config) as never, { ...attempt, nowMs: () => nowMs, request });
  // After a request, a failure only means that the response wasn't the service's own.
  if (bodies.length === 0 && outcome.kind !== 'delivered') throw new NotSent(outcome);
  return bodies;
}

/** Decodes JSON or a form. Pushover has no body, and takes its form in the URL. */
function decodeRequest(url: string, body: RequestBody): unknown {
  if (body === '') return Object.fromEntries(new URL(url).searchParams);
  const text = typeof body === 'string' ? body : Buffer.concat([...body.readChunks()]).toString();
  const json = parseJson(text);
  return json === undefined ? Object.fromEntries(new URLSearchParams(text)) : json;
}

/** Returns the settings with placeholders instead of secrets, including those that would be read from files. */
function replaceSecrets(config: object): object {
  const settings = hideSecrets({ ...config }) as Record<string, unknown>;
  for (const name of Object.keys(settings)) {
    if (!settings[`${name}File`]) continue;
    settings[`${name}File`] = '';
    // Telegram's chat ID must remain a number.
    settings[name] = name === 'chatId' ? 1 : new Secret(HIDDEN);
  }
  return settings;
}

function hideSecrets(value: unknown): unknown {
  if (value instanceof Secret) return new Secret(value.toString());
  if (Array.isArray(value)) return value.map(hideSecrets);
  // A copy of an instance, such as a default text, would lose its class.
  if (!isRecord(value) || ![Object.prototype, null].includes(Object.getPrototypeOf(value) as object)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, hideSecrets(inner)]));
}
