import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { beforeEach, describe, expect, it } from 'vitest';
import { aRuleGroup } from '../testing/a-rule-group';
import { memoryStore } from '../testing/memory-store';
import { toLabelsKey, NO_ALERTS, type RuleAlerts } from './alert-state';
import { DiskRuleStateStore } from './disk-rule-state.store';
import { type ChangedRules, type GroupState, GroupStatesService } from './group-states.service';

const group = aRuleGroup({ rules: [{ alert: 'A' }, { alert: 'B' }] });
const [a = '', b = ''] = group.rules.map(({ id }) => id);

function alerts(host: string, activeAtMs = 0): RuleAlerts {
  const labels = { host };
  return new Map([
    [
      toLabelsKey(labels),
      { labels, annotations: {}, annotationSource: null, value: 1, state: { phase: 'pending', activeAtMs } },
    ],
  ]);
}

function state(evaluationTimeMs: number, ofA: RuleAlerts, ofB: RuleAlerts): GroupState {
  const summary = { intervalMs: 60_000, evaluatedAtMs: evaluationTimeMs, durationMs: 1, rules: {}, orphans: {} };
  return {
    evaluationTimeMs,
    summary,
    alerts: new Map([
      [a, ofA],
      [b, ofB],
    ]),
    series: new Map(),
  };
}

const all = (...ids: string[]): ChangedRules => new Map(ids.map((id) => [id, 'all']));

let disk: ReturnType<typeof memoryStore>;
const openStore = () => new DiskRuleStateStore(disk, new FakeClock(0));
const rulesOf = async (states: GroupStatesService) => [...((await states.load(group.id))?.alerts.keys() ?? [])].sort();

beforeEach(() => {
  disk = memoryStore();
});

describe('GroupStatesService', () => {
  it('returns null for a group that was never evaluated', async () => {
    expect(await new GroupStatesService(openStore()).load(group.id)).toBeNull();
  });

  it('returns the saved state from memory, and from the store after a restart', async () => {
    const states = new GroupStatesService(openStore());
    const saved = state(0, alerts('x'), alerts('y'));
    expect(await states.save(group, saved, all(a, b), [])).toBe('saved');
    expect(await states.load(group.id)).toBe(saved);
    expect(await new GroupStatesService(openStore()).load(group.id)).toEqual(saved);
  });

  it('returns the latest evaluation without its alerts, so that callers do not keep them in memory', async () => {
    const states = new GroupStatesService(openStore());
    const saved = state(0, alerts('x'), alerts('y'));
    await states.save(group, saved, all(a, b), []);
    expect(await states.latest([group.id, 'other'])).toEqual([{ evaluationTimeMs: 0, summary: saved.summary }, null]);
  });

  it('writes only changed rules, and removes those without alerts', async () => {
    const states = new GroupStatesService(openStore());
    await states.save(group, state(0, alerts('x'), alerts('y')), all(a), []);
    expect(await rulesOf(new GroupStatesService(openStore()))).toEqual([a]);
    await states.save(group, state(60_000, NO_ALERTS, alerts('y')), all(a), []);
    expect(await rulesOf(new GroupStatesService(openStore()))).toEqual([]);
  });

  it('does not rewrite alerts if only the time changed at which they were sent, and restores that time', async () => {
    const sentAt = (lastSentMs: number): RuleAlerts => {
      const firing = { phase: 'firing', activeAtMs: 0, firedAtMs: 0, lastSentMs, keepFiringSinceMs: null } as const;
      return new Map(Array.from(alerts('x'), ([key, alert]) => [key, { ...alert, state: firing }]));
    };
    const states = new GroupStatesService(openStore());
    await states.save(group, state(0, sentAt(0), NO_ALERTS), all(a), []);
    const written = disk.textTable('rule-state').get(`${group.id}/${a}`);
    await states.save(group, state(60_000, sentAt(60_000), NO_ALERTS), new Map([[a, 'last-sent']]), []);
    expect(disk.textTable('rule-state').get(`${group.id}/${a}`)).toBe(written);
    const again = new GroupStatesService(openStore());
    expect((await again.load(group.id))?.alerts.get(a)).toEqual(sentAt(60_000));
    await again.save(group, state(120_000, sentAt(120_000), NO_ALERTS), new Map([[a, 'last-sent']]), []);
    expect((await new GroupStatesService(openStore()).load(group.id))?.alerts.get(a)).toEqual(sentAt(120_000));
    await again.save(group, state(180_000, sentAt(1), NO_ALERTS), all(a), []);
    expect((await new GroupStatesService(openStore()).load(group.id))?.alerts.get(a)).toEqual(sentAt(1));
  });

  it('loads the state of another instance, and rejects its own outdated one', async () => {
    const store = openStore();
    const [mine, theirs] = [new GroupStatesService(store), new GroupStatesService(store)];
    await mine.save(group, state(0, alerts('x'), NO_ALERTS), all(a), []);
    await theirs.load(group.id);
    await theirs.save(group, state(60_000, alerts('x', 7), NO_ALERTS), all(a), []);
    expect(await mine.save(group, state(60_000, alerts('late'), NO_ALERTS), all(a), [])).toBe('outdated');
    expect((await mine.load(group.id))?.alerts.get(a)).toEqual(alerts('x', 7));
  });

  it('keeps a state in memory that could not be saved, and saves it with the next evaluation', async () => {
    const states = new GroupStatesService(openStore());
    await states.save(group, state(0, alerts('x'), alerts('y')), all(a, b), []);
    const lossy = openStore();
    const later = new GroupStatesService({
      load: (...args) => lossy.load(...args),
      summaries: (...args) => lossy.summaries(...args),
      remove: (...args) => lossy.remove(...args),
      save: (...args) =>
        args[1].evaluationTimeMs === 60_000 ? Promise.reject(new Error('unavailable')) : lossy.save(...args),
    });
    await later.load(group.id);
    const unsaved = state(60_000, alerts('x', 5), alerts('y', 5));
    await expect(later.save(group, unsaved, all(a, b), [])).rejects.toThrow('unavailable');
    expect(await later.load(group.id)).toBe(unsaved);
    await later.save(group, { ...unsaved, evaluationTimeMs: 120_000 }, all(), []);
    expect((await new GroupStatesService(openStore()).load(group.id))?.alerts).toEqual(unsaved.alerts);
  });

  it('saves everything again if the store lost its data', async () => {
    const states = new GroupStatesService(openStore());
    await states.save(group, state(0, alerts('x'), alerts('y')), all(a, b), []);
    disk = memoryStore();
    const emptied = new GroupStatesService({
      load: async () => ({ kind: 'missing' }),
      summaries: async () => [],
      save: (...args) => openStore().save(...args),
      remove: async () => {},
    });
    await emptied.save(group, state(0, alerts('x'), alerts('y')), all(a, b), []);
    disk = memoryStore();
    const known = await emptied.load(group.id);
    await emptied.save(
      group,
      { ...state(60_000, alerts('x'), alerts('y')), alerts: known?.alerts ?? new Map() },
      all(),
      [],
    );
    expect(await rulesOf(new GroupStatesService(openStore()))).toEqual([a, b].sort());
  });

  it('view() returns the state in memory if the store fails', async () => {
    const store = openStore();
    let isUnavailable = false;
    const states = new GroupStatesService({
      load: (...args) => (isUnavailable ? Promise.reject(new Error('unavailable')) : store.load(...args)),
      summaries: (...args) => store.summaries(...args),
      save: (...args) => store.save(...args),
      remove: (...args) => store.remove(...args),
    });
    const saved = state(0, alerts('x'), NO_ALERTS);
    await states.save(group, saved, all(a), []);
    isUnavailable = true;
    expect(await states.view(group.id)).toBe(saved);
    await expect(states.load(group.id)).rejects.toThrow('unavailable');
  });

  it('removes a group from memory and store', async () => {
    const states = new GroupStatesService(openStore());
    await states.save(group, state(0, alerts('x'), NO_ALERTS), all(a), []);
    await states.remove(group.id);
    expect(await states.load(group.id)).toBeNull();
    expect(await new GroupStatesService(openStore()).load(group.id)).toBeNull();
  });

  it('ignores rules and groups that cannot be read, with one warning after each start', async () => {
    await new GroupStatesService(openStore()).save(group, state(0, alerts('x'), alerts('y')), all(a, b), []);
    const lines: unknown[] = [];
    const log = { ...nullLog, warn: (_: string, fields?: LogFields) => void lines.push({ ...fields, err: '' }) };
    disk.textTable('rule-state').put(`${group.id}/${a}`, '{"v":1,"al');
    expect(await rulesOf(new GroupStatesService(openStore(), log))).toEqual([b]);
    disk.textTable('rule-state').put(group.id, '0 garbage');
    expect(await new GroupStatesService(openStore(), log).load(group.id)).toBeNull();
    const warning = { table: 'rule-state', firstKey: `${group.id}/${a}`, err: '' };
    expect(lines).toEqual([warning, warning]);
  });
});
