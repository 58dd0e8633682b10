import { formatCount } from '@tocsin/common/format-count';
import { labelValue } from '@tocsin/labels/label-set';
import type { DeliveryOutcome } from '../../delivery';
import {
  findErrorInBody,
  getStringProperty,
  joinErrorProperties,
  parseJsonObject,
  RETRY_429,
  toOutcomeByStatus,
} from '../../sending/http-outcome';
import { checkAcceptedForPerson } from '../../sending/person-outcome';
import { loadSetting } from '../../sending/secret-file.loader';
import type { HttpAttempt } from '../../sending/sender';
import { describeTopic } from '../../templates/message-topic';
import type { NotificationFacts } from '../../templates/notification-facts';
import { type TwilioConfig, usesApiKey } from './twilio.schema';
import { buildTwiml, KEY_PROMPT, toSpeech } from './twiml';

/** Places a phone call. `delivered` means that Twilio has queued the call, not that anyone has picked up. */
export async function send(config: TwilioConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const { apiUrl, accountSid, to, from } = config;
  const { headers, secrets } = await loadCredentials(config);
  const url = `${apiUrl.replace(/\/$/, '')}/2010-04-01/Accounts/${encodeURIComponent(accountSid)}/Calls.json`;
  const result = await attempt.request('POST', url, {
    headers: {
      accept: 'application/json',
      ...headers,
      'content-type': 'application/x-www-form-urlencoded',
    },
    body: new URLSearchParams({ To: to, From: from, Twiml: buildCallTwiml(attempt.facts) }).toString(),
    secrets,
  });
  return (
    checkAcceptedForPerson(attempt, result, findCallError) ??
    toOutcomeByStatus(result, attempt.nowMs(), RETRY_429, ({ body }) => joinErrorProperties(body, ['message'], ''))
  );
}

/** Returns the header for the account's auth token, or none if the HTTP client sends an API key from `basic_auth`. */
async function loadCredentials(config: TwilioConfig): Promise<{ headers: Record<string, string>; secrets: string[] }> {
  if (usesApiKey(config)) return { headers: {}, secrets: [] };
  const token = await loadSetting(config, 'authToken');
  const credentials = Buffer.from(`${config.accountSid}:${token}`).toString('base64');
  return { headers: { authorization: `Basic ${credentials}` }, secrets: [token, credentials] };
}

/** The statuses of a call that has ended without anyone picking up. Source: Twilio's Call resource. */
const UNANSWERED: ReadonlySet<string> = new Set(['busy', 'canceled', 'failed', 'no-answer']);

/** Returns why a 2xx response means that the phone won't ring, or null if it doesn't say so. */
function findCallError(body: string): string | null {
  const status = getStringProperty(parseJsonObject(body) ?? {}, 'status');
  return UNANSWERED.has(status) ? `the call has the status ${status}` : findErrorInBody(body);
}

/**
 * The maximum length of each spoken part, after escaping. Twilio accepts 4,000 characters in total, but nobody listens
 * that long before the keys are offered.
 */
const MAX_LENGTH = { title: 200, summary: 400, why: 400 };

/**
 * Builds the call. Its message has the name, place, and summary of the most severe alert, the reason for its page, and
 * the number of other alerts, and is read three times.
 */
export function buildCallTwiml(facts: NotificationFacts): string {
  const { links, why = '' } = facts.notification;
  // The notification of a call lists the most severe alert first.
  const [first] = facts.firing;
  const named = first ? facts.withAlerts([first]) : facts;
  const title = describeTopic(named.alerts, named.commonLabels, facts.notification.groupLabels).topic;
  const summary = (first && labelValue(first.annotations, 'summary')) ?? '';
  const otherCount = facts.firing.length - 1;
  const parts = [
    facts.status === 'firing' ? 'Alert from Tocsin' : 'Resolved',
    toSpeech(title, MAX_LENGTH.title),
    toSpeech(summary, MAX_LENGTH.summary),
    toSpeech(why, MAX_LENGTH.why),
    otherCount > 0 ? `This call is also for ${formatCount(otherCount, 'other alert')}` : '',
    links === undefined ? '' : KEY_PROMPT,
  ];
  const sentences = parts.filter((part) => part !== '').map((part) => (/[.!?]$/.test(part) ? part : `${part}.`));
  const keyUrl = links === undefined ? null : `${links.acknowledge}?do=key`;
  return buildTwiml({ speech: sentences.join(' '), times: 3, keyUrl });
}
