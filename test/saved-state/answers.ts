import type { FiringGroups } from '@tocsin/api/acknowledgements';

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
  const notifier = (path: string) => get(`${notifierUrl}${path}`);
  const rules = (await get(`${evaluatorUrl}/api/v1/alerts`)) as { data: { alerts: RuleAlert[] } };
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
    timeline: ((await notifier('/api/tocsin/v1/timeline?limit=1000')) as { events: { id: string }[] }).events,
    overrides: ((await notifier('/api/tocsin/v1/overrides')) as { overrides: unknown[] }).overrides,
    rules: rules.data.alerts,
  };
}

async function get(url: string): Promise<unknown> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`GET ${url}: ${response.status} ${await response.text()}`);
  return response.json();
}
