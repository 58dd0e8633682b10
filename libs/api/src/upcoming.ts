import type { ExplainedGroup, ExplainedIntegration, IntegrationSummary } from './explanation';
import type { StoryEntry } from './story';

interface GroupOutlook extends Pick<ExplainedGroup, 'id' | 'receiver' | 'nextFlush' | 'pages' | 'nextReminder'> {
  readonly integrations: readonly Pick<ExplainedIntegration, 'verdict' | 'pending' | 'nextRepeat'>[];
}

/** The parts of an `Explanation` that say what happens next. */
export interface Outlook {
  readonly groups: readonly GroupOutlook[];
  readonly answers: readonly Pick<IntegrationSummary, 'group' | 'state'>[];
}

/**
 * Returns the pages that follow unless someone acknowledges, or else each group's next notification, the earliest first.
 * Groups in which the alert is suppressed have none.
 */
export function listUpcoming({ groups, answers }: Outlook, acknowledgedGroupIds: readonly string[] = []): StoryEntry[] {
  const own = groups.filter(({ id }) => answers.some(({ group, state }) => group === id && state !== 'suppressed'));
  const next = own.flatMap(({ pages = [] }) => pages.filter(({ state }) => state === 'next'));
  const entries = next.map(({ name, at, contact }): StoryEntry => {
    const entry = { atMs: Date.parse(at), subject: name, action: 'is paged unless someone acknowledges' };
    return { ...entry, kind: 'waiting', ...(contact !== undefined && { detail: `${contact}.` }) };
  });
  const open = own.filter(({ id }) => !acknowledgedGroupIds.includes(id));
  const [reminder] = open.flatMap(({ nextReminder }) => nextReminder ?? []).sort();
  if (reminder !== undefined) {
    entries.push({ atMs: Date.parse(reminder), kind: 'waiting', subject: 'Next page', action: 'is due' });
  }
  if (entries.length === 0) {
    const plain = open.filter(({ pages }) => pages === undefined);
    entries.push(...plain.flatMap((group) => findNextNotification(group, answers) ?? []));
  }
  return entries.sort((a, b) => a.atMs - b.atMs);
}

/** Returns a group's first notification about the alert, or its next reminder. Null while one is being sent or has failed. */
function findNextNotification(group: GroupOutlook, answers: Outlook['answers']): StoryEntry | null {
  const { id, receiver, nextFlush, integrations } = group;
  if (integrations.some(({ pending }) => pending !== null)) return null;
  const states = answers.filter((answer) => answer.group === id).map(({ state }) => state);
  const entry = { kind: 'waiting', subject: receiver } as const;
  if (states.every((state) => state === 'scheduled')) {
    return { ...entry, atMs: Date.parse(nextFlush), action: 'will be notified' };
  }
  const repeats = integrations.flatMap(({ verdict, nextRepeat }) => (verdict === 'none' && nextRepeat) || []);
  if (repeats.length === 0 || states.some((state) => state !== 'notified')) return null;
  return { ...entry, atMs: Math.min(...repeats.map(Date.parse)), action: 'is reminded if it still fires' };
}
