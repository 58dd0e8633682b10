import { type Random } from '../random';
import { editRouting, makeRouting, type Pace, type Routing } from './routing';

/** The alerts, silences and configuration of one team. Many scenarios share a server, told apart by the label `scenario`. */
export interface Scenario {
  readonly id: string;
  /** The configuration at the start. */
  readonly routing: Routing;
  /** Always `STEP_COUNT` steps. */
  readonly steps: readonly Step[];
}

/**
 * One thing that happens in a scenario, at the start of a step of the clock.
 *
 * A step makes at most one request, because a flush could fall between two requests on one server and not on the other.
 */
export interface Step {
  /** What happens, for the report of a failure. */
  readonly name: string;
  readonly alerts?: readonly PlannedAlert[];
  readonly silence?: PlannedSilence;
  /** The `key` of the silence to expire. */
  readonly expiredSilence?: string;
  /** The configuration from this step on. */
  readonly routing?: Routing;
  /** How the scenario's webhooks misbehave during this step. */
  readonly fault?: Fault;
  /** Whether notifications count toward the previous step, because a random backoff decides when they arrive. */
  readonly extendsPrevious?: boolean;
}

/** An alert as it is posted. Times are in steps since the start, and null if the server chooses them. */
export interface PlannedAlert {
  readonly labels: Labels;
  readonly summary: string;
  readonly startsAtStep: number | null;
  readonly endsAtStep: number | null;
}

export interface PlannedSilence {
  readonly key: string;
  readonly matchers: readonly { name: string; value: string; isRegex: boolean; isEqual: boolean }[];
  readonly endsAtStep: number;
}

type Labels = Readonly<Record<string, string>>;

/** Faults that affect only the first request for each group in a step. A number is the status of the response. */
export const BRIEF_FAULTS = [500, 503, 400, 429, 302, 303, 307, 'reset', 'slow'] as const;

/** A brief fault, or an outage, during which every request gets a 503. */
export type Fault = (typeof BRIEF_FAULTS)[number] | 'outage';

export const STEP_COUNT = 24;

/** `resolve_timeout`, in steps. */
export const RESOLVE_TIMEOUT_STEPS = 1;

/** The name of the alerts that are posted without times. */
export const UNTIMED_ALERT = 'BackupFailed';

/** The scenarios on a server reload at the same steps. Each chapter but the last ends with a reload. */
const CHAPTER_STEPS = 6;

/** An end that no scenario reaches. */
export const FAR_STEPS = 1_000;

const IDLE: Step = { name: 'idle' };

/** What the sender of a scenario remembers while its steps are generated. */
interface Sender {
  readonly id: string;
  readonly random: Random;
  /** Firing and resolved alerts by their labels as JSON, ordered by their last change. */
  readonly alertsByLabels: Map<string, PlannedAlert>;
  /** The keys of the silences that last until someone expires them. */
  readonly silenceKeys: string[];
}

interface Action {
  /** How often the action is chosen, relative to the others. */
  readonly weight: number;
  /** How many steps `plan` returns. */
  readonly length: number;
  /** The only pace at which the action has a predictable result. Both if absent. */
  readonly pace?: Pace;
  readonly plan: (sender: Sender, atStep: number) => Step[];
}

const ACTIONS: readonly Action[] = [
  { weight: 5, length: 1, plan: (sender, at) => [fire(sender, at)] },
  { weight: 4, length: 1, plan: (sender, at) => [resolve(sender, at, [pickFiring(sender)])] },
  { weight: 1, length: 1, plan: (sender, at) => [resolve(sender, at, listFiring(sender))] },
  { weight: 6, length: 1, plan: (sender, at) => [resend(sender, at)] },
  { weight: 1, length: 1, plan: (sender, at) => [annotate(sender, at)] },
  { weight: 2, length: 1, plan: (sender, at) => [arriveResolved(sender, at)] },
  { weight: 3, length: 1, plan: (sender, at) => [toggleSource(sender, at)] },
  { weight: 2, length: 1, plan: (sender, at) => [silence(sender, at, pickFiring(sender))] },
  { weight: 3, length: 1, plan: (sender) => [expireSilence(sender)] },
  { weight: 1, length: 2, plan: silenceBriefly },
  { weight: 2, length: 2, plan: timeOut },
  { weight: 3, length: 2, plan: fireBriefly },
  { weight: 3, length: 4, plan: repairWhileSilenced },
  { weight: 5, length: 1, plan: (sender, at) => [{ ...change(sender, at), fault: sender.random.pick(BRIEF_FAULTS) }] },
  { weight: 2, length: 3, pace: 'quick', plan: changeDuringOutage },
];

/** Returns a scenario that depends only on the arguments. Quick scenarios have reloads, and slow ones don't. */
export function makeScenario(id: string, pace: Pace, random: Random): Scenario {
  const sender: Sender = { id, random, alertsByLabels: new Map(), silenceKeys: [] };
  const firstRouting = makeRouting(pace, random);
  let routing = firstRouting;
  // If all scenarios started together, the burst would delay a server that has just started.
  const steps = Array<Step>(random.integer(0, 2)).fill(IDLE);
  while (steps.length < STEP_COUNT) {
    const atStep = steps.length;
    const freeSteps = countFreeSteps(atStep, pace);
    if (freeSteps > 0) {
      steps.push(...planAction(sender, atStep, freeSteps, pace));
    } else if (atStep === STEP_COUNT - 1) {
      steps.push(IDLE);
    } else {
      const edit = editRouting(routing, random);
      routing = edit.routing;
      steps.push({ name: `reload (${edit.name})`, routing });
    }
  }
  return { id, routing: firstRouting, steps };
}

/** Returns the value of the label `id`, which every alert is posted with so that one silence can match any set of alerts. */
export function toAlertId({ labels }: PlannedAlert): string {
  return Object.values(labels).join('_');
}

/** Returns the number of steps before the next reload, or before the last step, which is idle. */
function countFreeSteps(atStep: number, pace: Pace): number {
  const chapterSteps = pace === 'quick' ? CHAPTER_STEPS : STEP_COUNT;
  return chapterSteps - 1 - (atStep % chapterSteps);
}

function planAction(sender: Sender, atStep: number, freeSteps: number, pace: Pace): Step[] {
  if (sender.alertsByLabels.size === 0) return [fire(sender, atStep)];
  if (listFiring(sender).length === 0)
    return [sender.random.pick([true, false]) ? fire(sender, atStep) : resend(sender, atStep)];
  const possible = ACTIONS.filter((action) => action.length <= freeSteps && (action.pace ?? pace) === pace);
  const weighted = possible.flatMap((action) => Array<Action>(action.weight).fill(action));
  return sender.random.pick(weighted).plan(sender, atStep);
}

function fire(sender: Sender, atStep: number, count = sender.random.integer(1, 3)): Step {
  const candidates = Array.from({ length: count }, () => pickLabels(sender));
  const alerts: PlannedAlert[] = [];
  for (const labels of candidates) {
    if (!isFiring(sender, labels)) alerts.push(startAlert(sender, labels, atStep));
  }
  return { name: 'fire', alerts };
}

function resolve(sender: Sender, atStep: number, firing: readonly PlannedAlert[]): Step {
  return { name: 'resolve', alerts: firing.map((alert) => remember(sender, { ...alert, endsAtStep: atStep })) };
}

function change(sender: Sender, atStep: number): Step {
  return sender.random.pick([true, false]) ? fire(sender, atStep) : resolve(sender, atStep, [pickFiring(sender)]);
}

/**
 * Sends alerts again as Prometheus does: the firing ones with a later end, and a resolved one unchanged.
 *
 * Alertmanager flushes a new group immediately if its first alert is old. With two resolved alerts in one request, chance would
 * decide whether that flush includes the second.
 */
function resend(sender: Sender, atStep: number, resolved = pickResolved(sender)): Step {
  const firing = listFiring(sender).map((alert) => ({ ...alert, endsAtStep: atStep + FAR_STEPS }));
  return { name: 'resend', alerts: [...firing, ...resolved] };
}

function annotate(sender: Sender, atStep: number): Step {
  const alert = { ...pickFiring(sender), summary: `Changed in step ${atStep}`, endsAtStep: atStep + FAR_STEPS };
  return { name: 'annotate', alerts: [remember(sender, alert)] };
}

function arriveResolved(sender: Sender, atStep: number): Step {
  const labels = pickLabels(sender);
  if (isFiring(sender, labels)) return IDLE;
  const alert = { labels, summary: 'Already over', startsAtStep: atStep - 0.02, endsAtStep: atStep - 0.01 };
  return { name: 'arrive resolved', alerts: [remember(sender, alert)] };
}

/** Fires or resolves an alert that inhibits the other alerts of its instance. */
function toggleSource(sender: Sender, atStep: number): Step {
  const source = listFiring(sender).find(({ labels }) => labels['alertname'] === 'HostDown');
  if (source !== undefined) return resolve(sender, atStep, [source]);
  const labels = { ...pickFiring(sender).labels, alertname: 'HostDown' };
  return { name: 'fire', alerts: [startAlert(sender, labels, atStep)] };
}

function silence(sender: Sender, atStep: number, target: PlannedAlert): Step {
  const planned = makeSilence(sender, target, atStep, FAR_STEPS);
  sender.silenceKeys.push(planned.key);
  return { name: 'silence', silence: planned };
}

function expireSilence(sender: Sender): Step {
  const key = sender.silenceKeys.pop();
  return key === undefined ? IDLE : { name: 'expire silence', expiredSilence: key };
}

function silenceBriefly(sender: Sender, atStep: number): Step[] {
  return [{ name: 'silence', silence: makeSilence(sender, pickFiring(sender), atStep, 1) }, { name: 'silence lapses' }];
}

/** Posts an alert once. It ends at its `endsAt`, as if Prometheus had died, or after `resolve_timeout`. */
function timeOut(sender: Sender, atStep: number): Step[] {
  const labels = pickLabels(sender);
  const summary = 'Sent only once';
  const alert = sender.random.pick<PlannedAlert>([
    { labels: { ...labels, alertname: 'Abandoned' }, summary, startsAtStep: atStep, endsAtStep: atStep + 1 },
    { labels: { ...labels, alertname: UNTIMED_ALERT }, summary, startsAtStep: null, endsAtStep: null },
  ]);
  return [{ name: 'fire', alerts: [alert] }, { name: 'time out' }];
}

/** Fires alerts for one step. In a slow scenario, that is often between two flushes. */
function fireBriefly(sender: Sender, atStep: number): Step[] {
  const first = fire(sender, atStep);
  return [first, resolve(sender, atStep + 1, first.alerts ?? [])];
}

/** The everyday order of events: silence the alert, repair the service, expire the silence. Prometheus still resends the alert. */
function repairWhileSilenced(sender: Sender, atStep: number): Step[] {
  const alert = pickFiring(sender);
  const silencing = silence(sender, atStep, alert);
  const repair = resolve(sender, atStep + 1, [alert]);
  const expiry = expireSilence(sender);
  return [silencing, repair, expiry, resend(sender, atStep + 3, repair.alerts)];
}

/** Changes many alerts at the same time, so that a webhook fails many times in a row. */
function changeDuringOutage(sender: Sender, atStep: number): Step[] {
  const step = sender.random.pick([true, false])
    ? fire(sender, atStep, 6)
    : resolve(sender, atStep, listFiring(sender));
  return [{ ...step, fault: 'outage' }, { name: 'recover' }, { ...IDLE, extendsPrevious: true }];
}

function makeSilence(sender: Sender, { labels }: PlannedAlert, atStep: number, lengthSteps: number): PlannedSilence {
  const name = sender.random.pick(['alertname', 'team', 'instance']);
  const value = labels[name] ?? '';
  const matcher = sender.random.pick([
    { name, value, isRegex: false, isEqual: true },
    { name, value: `${value}|other`, isRegex: true, isEqual: true },
    { name, value: 'other', isRegex: false, isEqual: false },
  ]);
  return {
    key: `${sender.id}-${atStep}`,
    matchers: [{ name: 'scenario', value: sender.id, isRegex: false, isEqual: true }, matcher],
    endsAtStep: atStep + lengthSteps,
  };
}

function startAlert(sender: Sender, labels: Labels, atStep: number): PlannedAlert {
  const summary = `Load > 5 & "rising" at 20 °C in step ${atStep}`;
  return remember(sender, { labels, summary, startsAtStep: atStep, endsAtStep: atStep + FAR_STEPS });
}

function remember({ alertsByLabels }: Sender, alert: PlannedAlert): PlannedAlert {
  const key = JSON.stringify(alert.labels);
  alertsByLabels.delete(key);
  alertsByLabels.set(key, alert);
  return alert;
}

function pickLabels({ id, random }: Sender): Labels {
  return {
    alertname: random.pick(['DiskFull', 'HighLoad']),
    team: random.pick(['db', 'web']),
    severity: random.pick(['critical', 'warning']),
    instance: random.pick(['1', '2']),
    scenario: id,
  };
}

function isFiring(sender: Sender, labels: Labels): boolean {
  return listFiring(sender).some((alert) => JSON.stringify(alert.labels) === JSON.stringify(labels));
}

function listFiring({ alertsByLabels }: Sender): PlannedAlert[] {
  return [...alertsByLabels.values()].filter((alert) => !hasResolved(alert));
}

function pickFiring(sender: Sender): PlannedAlert {
  return sender.random.pick(listFiring(sender));
}

/** Returns one of the three alerts that resolved last, or an empty list if none has. */
function pickResolved({ alertsByLabels, random }: Sender): readonly PlannedAlert[] {
  const recent = [...alertsByLabels.values()].filter(hasResolved).slice(-3);
  return recent.length === 0 ? [] : [random.pick(recent)];
}

function hasResolved({ endsAtStep }: PlannedAlert): boolean {
  return endsAtStep !== null && endsAtStep < FAR_STEPS;
}
