// The tools of the MCP endpoint. None changes anything, because an alert's text could tell an agent to silence everything.
import type { AlertStates } from '@tocsin/api/acknowledgements';
import type { Explanation, ExplanationSentence } from '@tocsin/api/explanation';
import type { Health } from '@tocsin/api/health';
import type { Schedule, Schedules } from '@tocsin/api/receivers';
import type { Silence } from '@tocsin/api/silences';
import type { TimelinePage } from '@tocsin/api/timeline';
import { addCount } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { createStateLookup, type ListedAlert } from '@tocsin/labels/alert-urgency';
import * as z from 'zod';
import { AlertDigest } from './alert-digest';
import { describeRest, type ToolResult } from './encode-result';
import type { OwnApiClient } from './own-api.client';
import { EventTargets, isRoutine } from './timeline-digest';
import { TopList } from './top-list';

type Api = Pick<OwnApiClient, 'read' | 'readList'>;

/** A read-only tool. `run` gets the arguments that `inputSchema` has parsed, and throws the API's error. */
export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: z.ZodObject;
  run(api: Api, input: unknown): Promise<ToolResult>;
}

function defineTool<Shape extends z.ZodRawShape>(
  name: string,
  description: string,
  shape: Shape,
  run: (api: Api, input: z.output<z.ZodObject<Shape>>) => Promise<ToolResult>,
): Tool {
  return { name, description, inputSchema: z.strictObject(shape), run };
}

const OWN_API = '/api/tocsin/v1';

/** If several alerts have the labels, `explain_alert` sums up this many of them. */
const MAX_SUMMARIZED = 3;

/** `get_timeline` searches at most this many pages of this size for events that aren't routine. */
const MAX_TIMELINE_PAGES = 50;
const TIMELINE_PAGE_SIZE = 100;

const filter = z.array(z.string()).default([]).describe('Label matchers that must all match, such as team="db".');
const limit = z.int().min(1).max(100).default(20).describe('The maximum number of items to list.');
const time = (meaning: string) => z.string().optional().describe(`${meaning}, in RFC 3339 format.`);

const listAlerts = defineTool(
  'list_alerts',
  'Counts the firing alerts, and lists the most severe ones, with who has acknowledged them. Silenced, inhibited, and ' +
    'muted alerts come last. All listed alerts are still firing, whatever their state.',
  { filter, limit },
  async (api, input) => {
    const addState = createStateLookup(await api.read<AlertStates>(`${OWN_API}/groups/alert-states`));
    const digest = new AlertDigest(input.limit);
    const path = `/api/v2/alerts?${toQuery({ filter: input.filter })}`;
    await api.readList<ListedAlert>(path, (alert) => digest.add(addState(alert)));
    return digest.toResult();
  },
);

const explainAlert = defineTool(
  'explain_alert',
  'Explains why an alert did or did not notify anyone: whether it fires, how it is routed, what suppresses it, which ' +
    'deliveries failed, and who was paged. It also works for an alert that has resolved or has never fired.',
  {
    labels: z.record(z.string(), z.string()).describe('Some or all labels, such as {"alertname": "DiskFull"}.'),
    at: time('The time to explain instead of now'),
  },
  async (api, input) => {
    const explanation = await api.read<Explanation>(`${OWN_API}/explain`, input);
    const { summary, labels, firing, notes, answers, matching, groups } = explanation;
    if (matching.length > 0) return summarizeMatching(api, explanation, input.at);
    return {
      summary: summary.sentence,
      labels,
      firing: firing.sentence,
      notes: notes.map(withoutParts),
      answers: answers.toSorted(descending(({ state }) => state === 'failing')).map(withoutParts),
      pages: groups.flatMap(({ pages = [] }) => pages),
    };
  },
);

/** Lists the alerts that have the requested labels, with the summary of each of the most severe ones. */
async function summarizeMatching(
  api: Api,
  { summary, notes, matching }: Explanation,
  at: string | undefined,
): Promise<ToolResult> {
  const summarized: object[] = [];
  for (const alert of matching.slice(0, MAX_SUMMARIZED)) {
    const own = await api.read<Explanation>(`${OWN_API}/explain`, { labels: alert.labels, at, exact: true });
    summarized.push({ ...alert, summary: own.summary.sentence, receivers: own.groups.map(({ receiver }) => receiver) });
  }
  return {
    summary: `${summary.sentence} For the details, ask again with the labels of one.`,
    notes: notes.map(withoutParts),
    matching: [...summarized, ...matching.slice(MAX_SUMMARIZED)],
  };
}

function withoutParts({ parts: _, ...rest }: ExplanationSentence): object {
  return rest;
}

const listSilences = defineTool(
  'list_silences',
  'Lists the active and pending silences, starting with those that silence the most alerts. With a filter, it lists ' +
    'those that have the given matchers.',
  { filter, limit },
  async (api, input) => {
    const alertCountsById = new Map<string, number>();
    await api.readList<ListedAlert>('/api/v2/alerts?active=false', ({ status }) => {
      for (const id of status.silencedBy ?? []) addCount(alertCountsById, id);
    });
    const listed = new TopList<Silence & { silencedAlerts: number }>(input.limit, descending('silencedAlerts'));
    await api.readList<Silence>(
      `/api/v2/silences?${toQuery({ filter: input.filter, expired: 'false' })}`,
      (silence) => {
        listed.add({ ...silence, silencedAlerts: alertCountsById.get(silence.id) ?? 0 });
      },
    );
    const { items: silences, total } = listed;
    return { leftOut: describeRest('silences', silences.length, total), total, silences };
  },
);

const getTimeline = defineTool(
  'get_timeline',
  'Lists what happened, newest first: alerts that fired or resolved, notifications, acknowledgements, silences, and reloads. ' +
    'For an overview of a night, use the kinds received, acknowledgement, and failed.',
  {
    filter,
    limit,
    receiver: z.string().optional().describe('Lists only the events about this receiver.'),
    kind: z.string().optional().describe('Kinds of events, separated by commas, such as "received,delivered,failed".'),
    includeRoutine: z.boolean().default(false).describe('Also lists repeated notifications, retries, and updates.'),
    from: time('The start of the period'),
    to: time('The end of the period'),
    before: z.string().optional().describe('The id of an event. Lists only older events.'),
  },
  async (api, { filter, limit, includeRoutine, ...others }) => {
    const parameters = { ...others, filter: filter.length === 0 ? undefined : `{${filter.join()}}` };
    const { events, leftOut } = await findEvents(api, parameters, limit, includeRoutine);
    const targets = new EventTargets(events);
    if (targets.missing.size > 0) {
      await api.readList<ListedAlert>(`/api/v2/alerts?${toQuery({ filter })}`, (alert) => targets.addAlert(alert));
    }
    return { leftOut, events: targets.listEvents() };
  },
);

/** Reads pages of the timeline until it has `limit` events. `leftOut` says what it skipped, and how to continue. */
async function findEvents(
  api: Api,
  parameters: Readonly<Record<string, string | undefined>>,
  limit: number,
  includeRoutine: boolean,
): Promise<{ events: TimelinePage['events']; leftOut: string[] }> {
  const events: TimelinePage['events'][number][] = [];
  const leftOut = new Set<string>();
  let before = parameters['before'];
  for (let pages = 0; pages < MAX_TIMELINE_PAGES; pages++) {
    const query = toQuery({ ...parameters, before, limit: TIMELINE_PAGE_SIZE });
    const page = await api.read<TimelinePage>(`${OWN_API}/timeline?${query}`);
    for (const event of page.events) {
      if (includeRoutine || !isRoutine(event)) events.push(event);
      else leftOut.add('routine repeats; set includeRoutine to get them');
      if (events.length < limit) continue;
      return {
        events,
        leftOut: [...leftOut, 'any older events; pass the id of the last event as "before" to get them'],
      };
    }
    const hasPeriod = (parameters['from'] ?? parameters['to']) !== undefined;
    if (hasPeriod && page.historyBeginsAt)
      leftOut.add(`anything before ${page.historyBeginsAt}, when the history begins`);
    if (page.next === null) return { events, leftOut: [...leftOut] };
    before = page.next;
  }
  return { events, leftOut: [...leftOut, `any older events; pass "${before}" as "before" to get them`] };
}

const getOnCall = defineTool(
  'get_on_call',
  'Says who is on call in each schedule, and who is next. The person is null if no one is on call.',
  { at: z.iso.datetime({ offset: true }).optional().describe('The time to look at instead of now.') },
  async (api, { at }) => {
    const { schedules } = await api.read<Schedules>(`${OWN_API}/schedules?${toQuery({ from: at })}`);
    const gapsFirst = schedules.toSorted(descending(({ shifts }) => shifts[0]?.person === null));
    return { schedules: gapsFirst.map((schedule) => summarizeSchedule(schedule, at)) };
  },
);

/** Returns the shift at the time `at`, which defaults to now, and the following shift. `shifts` are those from `at` on. */
function summarizeSchedule({ name, shifts: [first, next] }: Schedule, at: string | undefined): object {
  if (first === undefined || (at !== undefined && Date.parse(first.from) > Date.parse(at))) {
    return { name, unknown: 'Tocsin has no record of who was on call at that time' };
  }
  // The API moves the start of the first shift to the requested time, which would look like a handoff.
  const { from: _, ...current } = first;
  return { name, current, next };
}

const getHealth = defineTool(
  'get_health',
  'Says whether monitoring itself works: targets, rules, senders of alerts, the configuration, and notifications.',
  {},
  async (api) => {
    const { status, problems, checks, unloadedChanges } = await api.read<Health>(`${OWN_API}/health`);
    return { status, problems, checks: checks.map(({ history: _, ...check }) => check), unloadedChanges };
  },
);

/** All tools, in the order in which clients list them. */
export const TOOLS: readonly Tool[] = [listAlerts, explainAlert, listSilences, getTimeline, getOnCall, getHealth];

/** Encodes a query string. A list repeats its parameter, and undefined omits it. */
function toQuery(parameters: Readonly<Record<string, string | number | readonly string[] | undefined>>): string {
  const query = new URLSearchParams();
  for (const [name, values = []] of Object.entries(parameters)) {
    for (const value of [values].flat()) query.append(name, String(value));
  }
  return query.toString();
}
