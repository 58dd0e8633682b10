import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { fetchJson, readHistory } from './history';

/** What the APIs of a running Tocsin say about its state, without what changes by itself. */
export interface Answers {
  /** When the state was saved. */
  readonly recordedAtMs: number;
  readonly alerts: readonly unknown[];
  readonly silences: readonly unknown[];
  readonly groups: readonly unknown[];
  /** With their acknowledgements. */
  readonly firingGroups: readonly unknown[];
  readonly failedNotifications: readonly { readonly id: string }[];
  /** When a silence last matched, by its id. */
  readonly silenceMatches: Readonly<Record<string, string>>;
  readonly timeline: readonly { readonly id: string }[];
  /** Recorded from 0.7.0 on. */
  readonly audit?: readonly unknown[];
  readonly overrides: readonly unknown[];
  /** Alerts of rules, firing and pending. */
  readonly rules: readonly RuleAlert[];
}

export interface RuleAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly state: string;
  readonly activeAt: string;
  readonly keepFiringSince?: string;
}

export async function readAnswers(notifierUrl: string, evaluatorUrl: string): Promise<Answers> {
  const notifier = (path: string) => fetchJson(`${notifierUrl}${path}`);
  const rules = (await fetchJson(`${evaluatorUrl}/api/v1/alerts`)) as { data: { alerts: RuleAlert[] } };
  return {
    recordedAtMs: Date.now(),
    alerts: (await notifier('/api/v2/alerts')) as unknown[],
    silences: (await notifier('/api/v2/silences')) as unknown[],
    groups: (await notifier('/api/v2/alerts/groups')) as unknown[],
    firingGroups: ((await notifier('/api/tocsin/v1/groups')) as FiringGroups).groups,
    failedNotifications: (
      (await notifier('/api/tocsin/v1/failed-notifications')) as { failedNotifications: { id: string }[] }
    ).failedNotifications,
    silenceMatches: (await notifier('/api/tocsin/v1/silence-matches')) as Record<string, string>,
    ...(await readHistory(notifierUrl)),
    overrides: ((await notifier('/api/tocsin/v1/overrides')) as { overrides: unknown[] }).overrides,
    rules: rules.data.alerts,
  };
}
