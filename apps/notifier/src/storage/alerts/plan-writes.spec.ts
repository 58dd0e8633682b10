import type { Alert } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import type { AlertView, AlertWrite, StoredAlert } from './alert-store';
import { batchWrites, MAX_BATCH_BYTES, MAX_BATCH_WRITES, planWrites } from './plan-writes';

const nowMs = 100_000;

const firing: StoredAlert = {
  ...anAlert('f', {
    labels: { alertname: 'A' },
    annotations: { summary: 's', runbook: 'r' },
    startsAtMs: 10_000,
    endsAtMs: nowMs + 60_000,
    updatedAtMs: nowMs - 60_000,
    generatorURL: 'u',
  }),
  version: 3,
  settledIn: [],
};
const resolved: StoredAlert = { ...firing, endsAtMs: nowMs - 5_000 };

function viewOf(stored: StoredAlert | null): AlertView {
  return new Map(stored === null ? [] : [[stored.fingerprint, stored]]);
}

/** A refresh of the stored alert. */
function message(changes: Partial<Alert> = {}): Alert {
  const { version: _, settledIn: __, ...alert } = firing;
  return { ...alert, updatedAtMs: nowMs, endsAtMs: nowMs + 120_000, ...changes };
}

describe('planWrites', () => {
  it('stores a firing alert that is settled in a group, so that it gets back into it', () => {
    const stored = { ...firing, settledIn: ['group'] };
    expect(planWrites(viewOf(stored), [message()], nowMs)).toMatchObject([{ kind: 'store', expected: stored }]);
  });

  it('puts a resolved alert back into its groups when it is sent again, and keeps why it resolved', () => {
    const stored: StoredAlert = { ...resolved, settledIn: ['group'], resolution: { because: 'rule-changed' } };
    const again = message({ endsAtMs: resolved.endsAtMs });
    expect(planWrites(viewOf(stored), [again], nowMs)).toMatchObject([
      { kind: 'store', expected: stored, alert: { resolution: { because: 'rule-changed' } } },
    ]);
  });

  it('leaves a resolved alert out of its groups if the same message arrives twice', () => {
    const stored = { ...resolved, updatedAtMs: nowMs, settledIn: ['group'] };
    expect(planWrites(viewOf(stored), [message({ endsAtMs: resolved.endsAtMs })], nowMs)).toEqual([]);
  });

  it('stores a new alert', () => {
    const alert = message();
    expect(planWrites(viewOf(null), [alert], nowMs)).toEqual([{ kind: 'store', expected: null, alert }]);
  });

  it.each<[string, StoredAlert, Partial<Alert>, number, number]>([
    ['a later end', firing, {}, nowMs + 120_000, nowMs],
    ['the same end, a minute later', firing, { endsAtMs: firing.endsAtMs }, firing.endsAtMs, nowMs],
    ['annotations in another order', firing, { annotations: { runbook: 'r', summary: 's' } }, nowMs + 120_000, nowMs],
    ['another UTC offset', firing, { endsAtOffsetMin: 60, startsAtOffsetMin: 60 }, nowMs + 120_000, nowMs],
    ['resolved again, later', resolved, { endsAtMs: nowMs - 1_000 }, nowMs - 1_000, nowMs],
    [
      'a shorter timeout',
      { ...firing, timeout: true },
      { endsAtMs: nowMs + 30_000, timeout: true },
      nowMs + 30_000,
      nowMs,
    ],
    [
      'a timeout that replaces a much later end',
      { ...firing, endsAtMs: nowMs + 9_000_000, updatedAtMs: nowMs - 5, timeout: true },
      { endsAtMs: nowMs + 30_000, timeout: true },
      nowMs + 30_000,
      nowMs,
    ],
  ])('touches an unchanged alert: %s', (_, stored, changes, endsAtMs, updatedAtMs) => {
    expect(planWrites(viewOf(stored), [message(changes)], nowMs)).toEqual([
      { kind: 'touch', fingerprint: 'f', expected: stored, endsAtMs, updatedAtMs },
    ]);
  });

  it.each<[string, StoredAlert, Partial<Alert>]>([
    ['another annotation', firing, { annotations: { summary: 'other', runbook: 'r' } }],
    ['an additional annotation', firing, { annotations: { ...firing.annotations, more: '' } }],
    ['a missing annotation', firing, { annotations: { summary: 's' } }],
    ['another generator URL', firing, { generatorURL: 'v' }],
    ['an earlier start', firing, { startsAtMs: 9_000 }],
    ['an explicit end instead of a timeout', { ...firing, timeout: true }, {}],
    ['resolved', firing, { endsAtMs: nowMs - 1_000 }],
    ['resolved now', firing, { endsAtMs: nowMs }],
    ['firing again', resolved, {}],
    ['firing again after its timeout', { ...resolved, timeout: true }, { timeout: true }],
  ])('stores a changed alert: %s', (_, stored, changes) => {
    const alert = message(changes);
    expect(planWrites(viewOf(stored), [alert], nowMs)).toEqual([{ kind: 'store', expected: stored, alert }]);
  });

  it.each<[string, StoredAlert, Partial<Alert>]>([
    ['the same post, sent to another notifier', { ...firing, updatedAtMs: nowMs - 5 }, { endsAtMs: firing.endsAtMs }],
    [
      'the same post with an earlier timeout',
      { ...firing, updatedAtMs: nowMs - 5, timeout: true },
      { endsAtMs: firing.endsAtMs - 5, timeout: true },
    ],
    ['a late message', { ...firing, updatedAtMs: nowMs + 5 }, {}],
    [
      'a late message with a later start',
      { ...firing, updatedAtMs: nowMs + 5 },
      { startsAtMs: 11_000, endsAtMs: 12_000 },
    ],
    ['resolved, sent again', { ...resolved, updatedAtMs: nowMs - 5 }, { endsAtMs: resolved.endsAtMs }],
    ['resolved, with an earlier end', { ...resolved, updatedAtMs: nowMs - 5 }, { endsAtMs: resolved.endsAtMs - 1_000 }],
  ])('writes nothing if the message is known: %s', (_, stored, changes) => {
    expect(planWrites(viewOf(stored), [message(changes)], nowMs)).toEqual([]);
  });

  it('writes an alert that started after the previous post, because it resolved in between', () => {
    const stored = { ...firing, timeout: true, updatedAtMs: nowMs - 5_000 };
    const again = message({ startsAtMs: nowMs - 1_000, endsAtMs: stored.endsAtMs - 1_000, timeout: true });
    expect(planWrites(viewOf(stored), [again], nowMs)).toMatchObject([{ kind: 'touch', expected: stored }]);
  });

  it('merges with what is stored', () => {
    const alert = message({ startsAtMs: nowMs, timeout: true });
    expect(planWrites(viewOf({ ...firing, timeout: true }), [alert], nowMs)).toMatchObject([
      { kind: 'touch', endsAtMs: alert.endsAtMs },
    ]);
    expect(planWrites(viewOf(firing), [alert], nowMs)).toMatchObject([
      { kind: 'store', alert: { startsAtMs: firing.startsAtMs, timeout: true } },
    ]);
  });

  describe('after a gap in which messages may have been missed', () => {
    const gapEndMs = nowMs - 1_000;
    const startsAtMs = nowMs - 5_000;
    const getStartMs = (stored: StoredAlert, alert: Alert, endMs = gapEndMs): number => {
      const [write] = planWrites(viewOf(stored), [alert], nowMs, endMs);
      return write?.kind === 'store' ? write.alert.startsAtMs : stored.startsAtMs;
    };

    it.each<[string, Partial<Alert>]>([
      ['a start after the last message', { startsAtMs }],
      ['a start by a clock that is ahead', { startsAtMs: nowMs + 500 }],
      ["an evaluator's first message", { startsAtMs: nowMs, resolution: { because: 'no-data' } }],
      ['a return that a notifier saw in outage mode', { startsAtMs: nowMs, returnsAtMs: [nowMs] }],
    ])('takes %s as a new firing', (_, changes) => {
      expect(getStartMs(firing, message(changes))).toBe(changes.startsAtMs);
    });

    it.each<[string, StoredAlert, Partial<Alert>]>([
      ['the other server of a pair', firing, { startsAtMs: firing.startsAtMs + 7_000 }],
      ['a message without a start', firing, { startsAtMs: nowMs }],
      ['a message with only an end', firing, { startsAtMs: nowMs + 1_000, endsAtMs: nowMs + 1_000 }],
      [
        'an alert that has been received since the gap',
        { ...firing, updatedAtMs: gapEndMs },
        { startsAtMs: nowMs - 1 },
      ],
    ])('keeps the earlier start for %s', (_, stored, changes) => {
      expect(getStartMs(stored, message(changes))).toBe(firing.startsAtMs);
    });

    it('keeps a new firing when another notifier merges its copy of the old one afterward', () => {
      const stored = { ...firing, ...message({ startsAtMs }) };
      expect(getStartMs(stored, firing, Infinity)).toBe(startsAtMs);
    });
  });

  it('merges several messages about one alert in order', () => {
    const end = message({ endsAtMs: nowMs - 1 });
    const again = message({ startsAtMs: nowMs, annotations: {} });
    const other = message({ fingerprint: 'g' });
    expect(planWrites(viewOf(firing), [end, other, again], nowMs)).toEqual([
      { kind: 'store', expected: firing, alert: { ...again, returnsAtMs: [nowMs] } },
      { kind: 'store', expected: null, alert: other },
    ]);
    expect(planWrites(viewOf(null), [message(), end], nowMs)).toMatchObject([
      { kind: 'store', expected: null, alert: { endsAtMs: nowMs - 1 } },
    ]);
  });
});

function aStore(index: number, textLength: number): AlertWrite {
  const alert = anAlert(`f${index}`, {
    labels: { alertname: 'A' },
    annotations: { summary: 'x'.repeat(textLength) },
    startsAtMs: 0,
    endsAtMs: 0,
    updatedAtMs: 0,
    generatorURL: '',
  });
  return { kind: 'store', expected: null, alert };
}

function aTouch(index: number): AlertWrite {
  return { kind: 'touch', fingerprint: `f${index}`, expected: null, endsAtMs: 0, updatedAtMs: 0 };
}

const many = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

describe('batchWrites', () => {
  it.each<[string, AlertWrite[], number[]]>([
    ['no writes into no batches', [], []],
    ['as many as fit into one batch', many(256, aTouch), [256]],
    ['small writes by number', many(600, aTouch), [256, 256, 88]],
    ['ordinary alerts by number', many(300, (index) => aStore(index, 700)), [256, 44]],
    ['large alerts by size', many(10, (index) => aStore(index, 100_000)), [2, 2, 2, 2, 2]],
    [
      'an alert that exceeds the limit into its own batch',
      [aTouch(0), aStore(1, 2 * MAX_BATCH_BYTES), aTouch(2)],
      [1, 1, 1],
    ],
  ])('puts %s', (_, writes, sizes) => {
    const batches = batchWrites(writes);
    expect(batches.map(({ length }) => length)).toEqual(sizes);
    expect(batches.flat()).toEqual(writes);
  });

  it('keeps the size of each batch within the limit', () => {
    const writes = many(MAX_BATCH_WRITES * 4, (index) => aStore(index, (index * 37) % 4_000));
    for (const batch of batchWrites(writes)) expect(JSON.stringify(batch).length).toBeLessThanOrEqual(MAX_BATCH_BYTES);
  });
});
