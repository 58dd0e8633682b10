import { type EscalationStep, type Integration, isPagingKind, type Receiver } from '@tocsin/api/receivers';
import {
  type EscalationHistory,
  type IntegrationHistory,
  type NotificationHistory,
  toIntegrationName,
} from '@tocsin/api/timeline';
import { indexBy, unique } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import type { TextMap } from '@tocsin/go/maps';
import { capitalize } from '../../components/texts';

/** A receiver with what is known about its deliveries. */
export interface ReceiverStatus extends Receiver {
  readonly integrations: readonly IntegrationStatus[];
  /** What its escalation policy sent in the last 24 hours. Undefined if nothing. */
  readonly pages: EscalationHistory | undefined;
}

/** The receivers and people, by name. */
export type ReceiversByName = ReadonlyMap<string, ReceiverStatus>;

/** An integration whose `lastAttempt` also covers the other notifiers, and the time before a restart. */
export interface IntegrationStatus extends Integration {
  /** Undefined if the integration had no notifications in the last 24 hours. */
  readonly history: IntegrationHistory | undefined;
}

/** Joins receivers with their history. Each integration's last attempt is the later of the two that are reported. */
export function addHistory(
  receivers: readonly Receiver[],
  history: Partial<NotificationHistory> = {},
): ReceiverStatus[] {
  const historyByKey = indexBy(history.integrations ?? [], 'integration');
  const pagesByReceiver = indexBy(history.escalations ?? [], 'receiver');
  return receivers.map((receiver) => ({
    ...receiver,
    pages: pagesByReceiver.get(receiver.name),
    integrations: receiver.integrations.map((integration) => {
      const own = historyByKey.get(integration.integration);
      return { ...integration, history: own, lastAttempt: findLatest([integration.lastAttempt, own?.last ?? null]) };
    }),
  }));
}

type Attempt = Integration['lastAttempt'];

/** Returns the latest of the attempts, or null if there is none. */
export function findLatest(attempts: readonly Attempt[]): Attempt {
  const made = attempts.filter((attempt) => attempt !== null);
  return made.toSorted(descending(({ at }) => Date.parse(at)))[0] ?? null;
}

/** Returns whether an integration's last attempt failed. */
export function isFailing({ lastAttempt }: Integration): boolean {
  return lastAttempt?.outcome === 'failed';
}

/** Returns whether the last attempt of every integration failed. */
export function isUnreachable({ integrations }: Receiver): boolean {
  return integrations.length > 0 && integrations.every(isFailing);
}

const KIND_NAMES: TextMap = {
  dingtalk: 'DingTalk',
  googlechat: 'Google Chat',
  incidentio: 'incident.io',
  msteams: 'Microsoft Teams',
  msteamsv2: 'Microsoft Teams',
  ntfy: 'ntfy',
  pagerduty: 'PagerDuty',
  rocketchat: 'Rocket.Chat',
  sns: 'Amazon SNS',
  twilio: 'Phone',
  victorops: 'VictorOps',
  wechat: 'WeChat',
  wecom: 'WeCom',
};

/** Returns the name of a kind of integration as its vendor writes it, such as `PagerDuty`. */
function formatKind(kind: string): string {
  return KIND_NAMES[kind] ?? capitalize(kind);
}

/** Returns `Slack` for the key `team/slack/0`, and `Slack 2` for `team/slack/1`. */
export function formatIntegration(key: string): string {
  return toIntegrationName(key).name.replace(/^\S+/, formatKind);
}

/** Lists a receiver's kinds of integrations, such as `Slack, Email`. */
export function describeKinds({ integrations }: Receiver): string {
  return unique(integrations.map(({ kind }) => formatKind(kind))).join(', ');
}

/** Returns whether the receiver is meant to wake someone, through an escalation policy or a paging service. */
export function isPaging({ escalation, integrations }: Receiver): boolean {
  return escalation !== undefined || integrations.some(({ kind }) => isPagingKind(kind));
}

/** Someone whom a step of an escalation policy would page now. */
export interface StepTarget {
  /** A person or a receiver. Null if no one is on call in `schedule`. */
  readonly name: string | null;
  /** Null if the step names the target directly. */
  readonly schedule: string | null;
}

/** Returns whom a step would page now: whoever is on call in its schedules, followed by the targets that it names. */
export function listStepTargets({ notify, onCall = [] }: EscalationStep): StepTarget[] {
  // `notify` begins with the schedules.
  const named = notify.slice(onCall.length).map((name) => ({ name, schedule: null }));
  return [...onCall.map(({ person, schedule }) => ({ name: person, schedule })), ...named];
}

/** Returns whom the receiver's escalation policy would page first, such as `alice and bob`, or '' if no one. */
export function describeFirstPaged({ escalation = [] }: Receiver): string {
  const namesByStep = escalation.map((step) => listStepTargets(step).flatMap(({ name }) => name ?? []));
  return namesByStep.find((names) => names.length > 0)?.join(' and ') ?? '';
}
