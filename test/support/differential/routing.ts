import { stringify } from 'yaml';
import { type Random } from '../random';

/**
 * How a scenario's timers relate to its steps. Both paces keep chance out of the result.
 *
 * - `quick`: every group is flushed several times in each step, so it doesn't matter when exactly. This allows reloads, after which
 *   Alertmanager's flushes are out of phase with Tocsin's.
 * - `slow`: flushes fall well after the start of a step, and several steps can pass between two of them. This tests the timers themselves.
 */
export type Pace = 'quick' | 'slow';

/** One scenario's part of `alertmanager.yml`. */
export interface Routing {
  /** In steps. */
  readonly timers: { readonly groupWait: number; readonly groupInterval: number; readonly repeatInterval: number };
  readonly parent: Route;
  readonly children: readonly Route[];
  readonly webhooksByReceiver: Readonly<Record<string, readonly Webhook[]>>;
  readonly hasInhibitRule: boolean;
}

interface Route {
  readonly matchers: readonly string[];
  readonly receiver: string;
  readonly groupBy: readonly string[];
  readonly continues: boolean;
  readonly timeInterval: keyof typeof TIME_INTERVAL_SETTINGS;
}

interface Webhook {
  /** The last segment of the URL. */
  readonly name: string;
  readonly sendResolved: boolean;
  /** 0 means no limit. */
  readonly maxAlerts: number;
  readonly hasPassword: boolean;
}

const TIME_INTERVAL_SETTINGS = {
  none: {},
  muted: { mute_time_intervals: ['always'] },
  unmuted: { mute_time_intervals: ['never'] },
  active: { active_time_intervals: ['always'] },
  inactive: { active_time_intervals: ['never'] },
};

const RECEIVERS = ['a', 'b', 'c'];

/** `[scenario]` stands in for an empty list, which Alertmanager 0.25 ignores in a child route. */
const GROUPINGS = [['alertname'], ['alertname', 'team'], ['team'], ['instance'], ['scenario'], ['...']];

const NEVER_STEPS = 1_000;

export function makeRouting(pace: Pace, random: Random): Routing {
  const makeRoute = (matchers: readonly string[]): Route => ({
    matchers,
    receiver: random.pick(RECEIVERS),
    groupBy: random.pick(GROUPINGS),
    continues: isChosen(random, 30),
    timeInterval: isChosen(random, 80) ? 'none' : random.pick(['muted', 'unmuted', 'active', 'inactive']),
  });
  const makeWebhooks = (receiver: string) => {
    const names = isChosen(random, 25) ? [`${receiver}1`, `${receiver}2`] : [receiver];
    return names.map((name) => makeWebhook(name, random));
  };
  return {
    timers: makeTimers(pace, random),
    parent: { ...makeRoute([]), continues: false, timeInterval: 'none' },
    children: [makeRoute(['team=~"db|dba"']), makeRoute(['severity="critical"'])],
    webhooksByReceiver: Object.fromEntries(RECEIVERS.map((receiver) => [receiver, makeWebhooks(receiver)])),
    hasInhibitRule: isChosen(random, 85),
  };
}

function makeTimers(pace: Pace, random: Random): Routing['timers'] {
  if (pace === 'quick') return { groupWait: 0.3, groupInterval: 0.25, repeatInterval: NEVER_STEPS };
  return {
    groupWait: random.pick([0.3, 1.3]),
    groupInterval: random.pick([1, 2, 3]),
    // A multiple of the group interval would let milliseconds decide whether a repeat is due.
    repeatInterval: random.pick([4.3, NEVER_STEPS]),
  };
}

function makeWebhook(name: string, random: Random): Webhook {
  return {
    name,
    sendResolved: isChosen(random, 85),
    maxAlerts: isChosen(random, 10) ? 2 : 0,
    hasPassword: isChosen(random, 20),
  };
}

type Edit = (routing: Routing, random: Random) => Routing;

const EDITS: Readonly<Record<string, Edit>> = {
  nothing: (routing) => routing,
  'matcher that changes no match': editChild((route) => toggleMatcher(route, 'region!="moon"')),
  'matcher that moves alerts': editChild((route) => toggleMatcher(route, 'instance!="1"')),
  group_by: editChild((route, random) => ({ ...route, groupBy: pickOther(random, GROUPINGS, route.groupBy) })),
  'group_by of the parent': (routing, random) => {
    const groupBy = pickOther(random, GROUPINGS, routing.parent.groupBy);
    return { ...routing, parent: { ...routing.parent, groupBy } };
  },
  receiver: editChild((route, random) => ({ ...route, receiver: pickOther(random, RECEIVERS, route.receiver) })),
  continue: editChild((route) => ({ ...route, continues: !route.continues })),
  'time interval': editChild((route) => ({ ...route, timeInterval: route.timeInterval === 'none' ? 'muted' : 'none' })),
  'order of routes': (routing) => ({ ...routing, children: routing.children.toReversed() }),
  'inhibit rule': (routing) => ({ ...routing, hasInhibitRule: !routing.hasInhibitRule }),
  url: editWebhooks((webhooks) => webhooks.map((webhook) => ({ ...webhook, name: `${webhook.name}-new` }))),
  send_resolved: editWebhooks((webhooks) => webhooks.map((one) => ({ ...one, sendResolved: !one.sendResolved }))),
  'first webhook': editWebhooks((webhooks, random) => [makeAddedWebhook(webhooks, random), ...webhooks]),
  'last webhook': editWebhooks((webhooks, random) => [...webhooks, makeAddedWebhook(webhooks, random)]),
};

/** Returns the routing after one random edit, and the name of what was edited. */
export function editRouting(routing: Routing, random: Random): { name: string; routing: Routing } {
  const [name, edit] = random.pick(Object.entries(EDITS));
  return { name, routing: edit(routing, random) };
}

function editChild(edit: (route: Route, random: Random) => Route): Edit {
  return (routing, random) => {
    const edited = random.pick(routing.children);
    return { ...routing, children: routing.children.map((route) => (route === edited ? edit(route, random) : route)) };
  };
}

function editWebhooks(edit: (webhooks: readonly Webhook[], random: Random) => readonly Webhook[]): Edit {
  return (routing, random) => {
    const { receiver } = random.pick([routing.parent, ...routing.children]);
    const webhooks = edit(routing.webhooksByReceiver[receiver] ?? [], random);
    return { ...routing, webhooksByReceiver: { ...routing.webhooksByReceiver, [receiver]: webhooks } };
  };
}

function makeAddedWebhook(existing: readonly Webhook[], random: Random): Webhook {
  return makeWebhook(`added${existing.length}`, random);
}

function toggleMatcher(route: Route, matcher: string): Route {
  const others = route.matchers.filter((existing) => existing !== matcher);
  return { ...route, matchers: route.matchers.includes(matcher) ? others : [...others, matcher] };
}

function pickOther<T>(random: Random, choices: readonly T[], current: T): T {
  return random.pick(choices.filter((choice) => choice !== current));
}

function isChosen(random: Random, percent: number): boolean {
  return random.integer(1, 100) <= percent;
}

export interface ConfigOptions {
  readonly stepMs: number;
  readonly resolveTimeoutMs: number;
  /** A webhook's URL is this, followed by `/SCENARIO/RECEIVER/NAME`. */
  readonly webhookUrl: string;
}

/** Returns the `alertmanager.yml` for all scenarios on a server. It has none of Tocsin's own settings. */
export function printConfig(routingsByScenario: ReadonlyMap<string, Routing>, options: ConfigOptions): string {
  const routings = [...routingsByScenario];
  const config = {
    global: { resolve_timeout: `${options.resolveTimeoutMs}ms` },
    route: { receiver: 'unused', routes: routings.map(([id, routing]) => toRouteTree(id, routing, options)) },
    receivers: [{ name: 'unused' }, ...routings.flatMap(([id, routing]) => toReceivers(id, routing, options))],
    inhibit_rules: routings.filter(([, routing]) => routing.hasInhibitRule).map(([id]) => toInhibitRule(id)),
    time_intervals: [
      { name: 'always', time_intervals: [{ times: [{ start_time: '00:00', end_time: '24:00' }] }] },
      { name: 'never', time_intervals: [{ years: ['1990'] }] },
    ],
  };
  return stringify(config, { aliasDuplicateObjects: false });
}

function toRouteTree(id: string, { timers, parent, children }: Routing, { stepMs }: ConfigOptions): object {
  const toDuration = (steps: number) => `${Math.round(steps * stepMs)}ms`;
  const toRoute = (route: Route) => ({
    matchers: route.matchers,
    receiver: `${id}-${route.receiver}`,
    group_by: route.groupBy,
    continue: route.continues,
    ...TIME_INTERVAL_SETTINGS[route.timeInterval],
  });
  return {
    ...toRoute({ ...parent, matchers: [`scenario="${id}"`] }),
    group_wait: toDuration(timers.groupWait),
    group_interval: toDuration(timers.groupInterval),
    repeat_interval: toDuration(timers.repeatInterval),
    routes: children.map(toRoute),
  };
}

function toReceivers(id: string, { webhooksByReceiver }: Routing, { webhookUrl }: ConfigOptions): object[] {
  return Object.entries(webhooksByReceiver).map(([receiver, webhooks]) => ({
    name: `${id}-${receiver}`,
    webhook_configs: webhooks.map(({ name, sendResolved, maxAlerts, hasPassword }) => ({
      url: `${webhookUrl}/${id}/${receiver}/${name}`,
      send_resolved: sendResolved,
      max_alerts: maxAlerts,
      http_config: hasPassword ? { basic_auth: { username: name, password: 'secret' } } : {},
    })),
  }));
}

function toInhibitRule(id: string): object {
  return {
    source_matchers: [`scenario="${id}"`, 'alertname="HostDown"', 'anchor=""'],
    target_matchers: [`scenario="${id}"`, 'alertname!="HostDown"'],
    equal: ['instance'],
  };
}
