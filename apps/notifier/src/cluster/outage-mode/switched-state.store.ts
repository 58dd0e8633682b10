import { callListeners } from '@tocsin/common/errors/isolate';
import type { Clock } from '@tocsin/common/time/clock';
import type { DueQueue } from '@tocsin/state/due-queue/due-queue';
import type { AlertChange } from '../../storage/alerts/alert-store';
import type { RowChange, RowKind, RowStore, RowWrite } from '../../storage/shared-rows/row-store';
import { RememberedDueTimes } from './remembered-due-times';
import { openRows, type StatePorts } from '../ports/state-ports';
import { StateSwitch } from './state-switch.store';

export abstract class SwitchedState {
  abstract readonly shared: StatePorts;
  /** Proxies that forward to whichever state is in use, shared or local. */
  abstract readonly ports: StatePorts;
  abstract readonly stateSwitch: StateSwitch;
  abstract readonly dueTimes: RememberedDueTimes;
}

/** Wraps the shared state in proxies that can be switched to a local state. The switch starts out paused. */
export function createSwitchedState(shared: StatePorts, clock: Clock): SwitchedState {
  const dueTimes = new RememberedDueTimes();
  const stateSwitch = new StateSwitch(shared, clock);
  const remember: Remember = (id, dueMs) => dueTimes.remember(id, dueMs, clock.nowMs());
  const ports = {
    alertStore: switchedAlerts(stateSwitch),
    ...openRows(shared.rows.kinds, (kind) => switchedRows(stateSwitch, kind)),
    records: switchedRecords(stateSwitch, remember),
    flushQueue: rememberingDueTimes(switchedQueue(stateSwitch, 'flushQueue'), remember),
    deliveryQueue: switchedQueue(stateSwitch, 'deliveryQueue'),
    liveness: forwarded(stateSwitch, 'liveness', ['beat', 'lastBeatMs', 'acquireRestoreLock', 'recovered']),
  };
  return { shared, ports, stateSwitch, dueTimes };
}

function switchedAlerts(state: StateSwitch): StatePorts['alertStore'] {
  const { listen, emit } = switchedEvents<[readonly AlertChange[]]>(state, (ports, to) =>
    ports.alertStore.onChange(to),
  );
  state.onSwitch((before, after) => {
    const alerts = listDifferences(before.alertStore.alerts, after.alertStore.alerts, ({ fingerprint }) => fingerprint);
    if (alerts.length > 0) emit(alerts.map(({ id, ...change }) => ({ fingerprint: id, ...change })));
  });
  return {
    ...forwarded(state, 'alertStore', ['reached']),
    alerts: switchedView(() => state.current.alertStore.alerts),
    get position() {
      return state.current.alertStore.position;
    },
    commit: (commit) => state.runDurably(({ alertStore }) => alertStore.commit(commit)),
    onChange: listen,
  };
}

function switchedRows<Row>(state: StateSwitch, kind: RowKind<Row>): RowStore<Row> {
  const { idOf, changedAtMs } = kind;
  const getRows = (ports: StatePorts): RowStore<Row> => ports.rows.of(kind);
  const { listen, emit } = switchedEvents<[readonly RowChange<Row>[]]>(state, (ports, to) =>
    getRows(ports).onChange(to),
  );
  state.onSwitch((before, after) => {
    const changes = listDifferences(getRows(before), getRows(after), idOf);
    if (changes.length > 0) emit(changes);
  });
  const isWritten = (rows: RowStore<Row>, write: RowWrite<Row>): boolean => {
    if (write.kind === 'delete') return rows.get(write.id) === undefined;
    const known = rows.get(idOf(write.row));
    return known !== undefined && changedAtMs(known) === changedAtMs(write.row);
  };
  const write: RowStore<Row>['write'] = (writes, maxCount) =>
    state.runDurably(async (ports, isRepeated) => {
      const rows = getRows(ports);
      return isRepeated && writes.every((one) => isWritten(rows, one)) ? 'written' : rows.write(writes, maxCount);
    });
  const view = switchedView(() => getRows(state.current));
  return Object.assign(view, { write, onChange: listen });
}

/** Records a group's next flush time for use in outage mode. `dueMs` is null if the group is no longer scheduled. */
type Remember = (groupId: string, dueMs: number | null) => void;

function switchedRecords(state: StateSwitch, remember: Remember): StatePorts['records'] {
  return {
    ...forwarded(state, 'records', ['load', 'expire', 'failedNotifications', 'failedCount']),
    async write(writes) {
      const results = await state.run(({ records }) => records.write(writes));
      writes.forEach(({ groupId, fence }, index) => {
        if (results[index] !== 'written' || fence?.queue !== 'groups' || fence.next === null) return;
        remember(groupId, fence.next.unchanged);
      });
      return results;
    },
  };
}

/**
 * Returns a proxy for the flush or delivery queue of the state in use. It hands out no work during a switch of states.
 */
function switchedQueue(state: StateSwitch, name: 'flushQueue' | 'deliveryQueue'): DueQueue {
  const queue = forwarded(state, name, [
    'arm',
    'claim',
    'claimMembers',
    'extend',
    'complete',
    'bringForward',
    'removeUnchanged',
    'removePartition',
    'dueTimes',
    'members',
    'dueMembers',
    'size',
  ]);
  return {
    ...queue,
    async claim(...args) {
      if (state.mayClaim()) return queue.claim(...args);
      // Without a due time, the runner would not ask again until the next full second.
      return { claims: [], nextDueMs: state.getClaimPauseEndMs() };
    },
    dueMembers: async (partition) => (state.mayClaim() ? queue.dueMembers(partition) : []),
    bringForward: async (...args) => (state.mayClaim() ? queue.bringForward(...args) : 0),
    onArmed: switchedEvents<[string, number]>(state, (ports, to) => ports[name].onArmed(to)).listen,
  };
}

function rememberingDueTimes(queue: DueQueue, remember: Remember): DueQueue {
  return {
    ...queue,
    async complete(completions) {
      const results = await queue.complete(completions);
      completions.forEach(({ claim, unchanged, changed }, index) => {
        if (results[index] !== 'lost') remember(claim.id, results[index] === 'changed' ? changed : unchanged);
      });
      return results;
    },
    async dueTimes(partition, ids) {
      const dueTimes = await queue.dueTimes(partition, ids);
      ids.forEach((id, index) => remember(id, dueTimes[index] ?? null));
      return dueTimes;
    },
  };
}

/** Returns proxies for asynchronous methods of one store. Each call goes to the state in use, shared or local. */
function forwarded<Port extends keyof StatePorts, Method extends keyof StatePorts[Port]>(
  state: StateSwitch,
  port: Port,
  methods: readonly Method[],
): Pick<StatePorts[Port], Method> {
  type Callable = Record<Method, (...args: unknown[]) => Promise<unknown>>;
  const entries = methods.map((method) => [
    method,
    (...args: unknown[]) => state.run((ports) => (ports[port] as Callable)[method](...args)),
  ]);
  return Object.fromEntries(entries) as Pick<StatePorts[Port], Method>;
}

/** Passes on the events of the state in use. */
function switchedEvents<Event extends unknown[]>(
  state: StateSwitch,
  subscribe: (ports: StatePorts, listener: (...event: Event) => void) => void,
) {
  const listeners: ((...event: Event) => void)[] = [];
  const emit = (...event: Event): void => callListeners(listeners, ...event);
  // The shared state comes back into use after each outage, and needs only one subscription.
  const subscribed = new WeakSet<StatePorts>();
  const follow = (ports: StatePorts): void => {
    if (subscribed.has(ports)) return;
    subscribed.add(ports);
    subscribe(ports, (...event) => state.current === ports && emit(...event));
  };
  follow(state.current);
  state.onSwitch((_, after) => follow(after));
  return { emit, listen: (listener: (...event: Event) => void): void => void listeners.push(listener) };
}

/** Alerts or rows by id. */
interface View<Item> {
  get(id: string): Item | undefined;
  values(): IterableIterator<Item>;
  readonly size: number;
}

function switchedView<Item>(current: () => View<Item>): View<Item> {
  return {
    get: (id) => current().get(id),
    values: () => current().values(),
    get size() {
      return current().size;
    },
  };
}

/** Lists the items that differ between two states. `before` or `after` is null if that state lacks the item. */
function listDifferences<Item>(before: View<Item>, after: View<Item>, idOf: (item: Item) => string) {
  const differences: { id: string; before: Item | null; after: Item | null }[] = [];
  for (const item of after.values()) {
    const id = idOf(item);
    const known = before.get(id) ?? null;
    if (known !== item) differences.push({ id, before: known, after: item });
  }
  for (const item of before.values()) {
    const id = idOf(item);
    if (after.get(id) === undefined) differences.push({ id, before: item, after: null });
  }
  return differences;
}
