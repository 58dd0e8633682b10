import { describe, expect, it } from 'vitest';
import type { NoDataState, Verdict } from '../../state/alert-state';
import {
  decideMissingAlert,
  type Evidence,
  hasEnded,
  decideUnchecked,
  NO_EVIDENCE,
  type MissingAlert,
  type SilentTarget,
} from './decide-missing-alert';

const MINUTE_MS = 60_000;
const GRACE_MS = 60 * MINUTE_MS;

/** Returns the time at which the alert has been missing for this many minutes, in epoch ms. */
const toTimeMs = (minute: number): number => Date.UTC(2026, 0, 1, 3) + minute * MINUTE_MS;

const NO_DATA: NoDataState = { seenMs: toTimeMs(-1), sinceMs: toTimeMs(0), backSinceMs: null, endingTargets: 0 };

const aTarget = (why: SilentTarget['why']): SilentTarget => ({
  why,
  job: 'node',
  instance: 'a:9100',
  hasHealthyJob: true,
});
const targets = (...reasons: SilentTarget['why'][]) => ({ silent: reasons.map(aTarget) });

interface Situation extends Partial<Evidence> {
  readonly alert?: Partial<MissingAlert>;
  readonly isRuleChanged?: boolean;
}

/** Decides about a firing alert of a rule whose ranges take five minutes to refill. */
function decide(minute: number, { alert, isRuleChanged = false, ...evidence }: Situation, noData = NO_DATA): Verdict {
  return decideMissingAlert(
    { labels: { job: 'node' }, noData, isPending: false, hasPendingReplica: false, ...alert },
    { ...NO_EVIDENCE, ...evidence },
    {
      atMs: toTimeMs(minute),
      graceMs: GRACE_MS,
      refillMs: 5 * MINUTE_MS,
      compared: null,
      annotations: {},
      isRuleChanged,
      isPartial: false,
    },
  );
}

/** Decides once a minute, and returns how and when the alert ends. The last of `situations` lasts. */
function play(situations: Situation[], noData = NO_DATA): string {
  for (let minute = 0; minute <= 60; minute++) {
    const verdict = decide(minute, situations[minute] ?? situations.at(-1)!, noData);
    if (verdict.kind === 'expired') return `timed out at ${minute}`;
    if (verdict.kind === 'over') return `${verdict.resolution.because} at ${minute}`;
    ({ noData } = verdict);
  }
  return 'still active';
}

describe('decideMissingAlert', () => {
  it.each<[string, Situation, string]>([
    ['its target is down', targets('down'), 'target a:9100 is down'],
    ['its target is late', targets('late'), 'no data from job node since 02:59 UTC'],
    ['its target is silent', targets('silent'), 'no data from job node since 02:59 UTC'],
    ['only one of its targets is down', targets('target-removed', 'series-gone', 'down'), 'target a:9100 is down'],
    ['the datasource has lost its series', { isLost: true }, 'no data from job node since 02:59 UTC'],
    ['it reappears when recomputed', { reappearsWhenRecomputed: true }, 'its data arrives or is recorded late'],
  ])('never resolves an alert if %s, and says why', (_, situation, text) => {
    expect(play([situation])).toBe('timed out at 60');
    expect(decide(0, situation)).toMatchObject({ kind: 'no-data', text: null });
    expect(decide(2, situation)).toMatchObject({ kind: 'no-data', text });
  });

  it.each<[string, Situation, string]>([
    ['its data is complete', {}, 'no-result'],
    ['its value is known', { value: 1 }, 'no-result'],
    ['its value is NaN', { value: NaN }, 'no-result'],
    ['its target was removed', targets('target-removed'), 'target-removed'],
    ['the missing data makes no difference', { ...targets('down'), endsAnyway: true }, 'no-result'],
    ["its changed rule asks for series that don't exist", { isLost: true, isRuleChanged: true }, 'no-result'],
    ['it is pending and its series is gone', { ...targets('series-gone'), alert: { isPending: true } }, 'series-gone'],
    ['both it and its replica are pending', { alert: { isPending: true, hasPendingReplica: true } }, 'no-result'],
  ])('ends an alert immediately if %s', (_, situation, because) => {
    expect(play([situation])).toBe(`${because} at 0`);
  });

  it.each<[string, Situation[], string]>([
    ['a series is missing twice', [targets('series-gone')], 'series-gone at 1'],
    ['a series without a source is missing twice', [targets('no-source')], 'series-gone at 1'],
    [
      'each series is missing twice',
      [targets('series-gone'), targets('series-gone', 'series-gone')],
      'series-gone at 2',
    ],
    [
      'a series is missing twice in a row',
      [targets('series-gone'), targets('down'), targets('series-gone')],
      'series-gone at 3',
    ],
    ['its replica is no longer pending', [{ alert: { hasPendingReplica: true } }, {}], 'no-result at 1'],
    ['a range has had time to refill', [{ gap: 'small' }], 'no-result at 5'],
    ['a range with a large gap has had twice that time', [{ gap: 'large' }], 'no-result at 10'],
    [
      'a range has refilled after a second failure',
      [{ gap: 'small' }, targets('down'), { gap: 'small' }],
      'no-result at 7',
    ],
  ])('keeps an alert firing until %s', (_, situations, expected) => {
    expect(play(situations)).toBe(expected);
  });

  it('gives only a series without a source two minutes to return after an outage', () => {
    const afterOutage = { ...NO_DATA, seenMs: toTimeMs(-4) };
    expect(play([targets('no-source')], afterOutage)).toBe('series-gone at 2');
    expect(play([targets('series-gone')], afterOutage)).toBe('series-gone at 1');
  });

  it('keeps an alert firing if the clock was set back', () => {
    expect(decide(-120, targets('down')).kind).toBe('no-data');
    expect(decide(-120, { gap: 'small' }, { ...NO_DATA, backSinceMs: toTimeMs(1) }).kind).toBe('no-data');
  });

  it.each<[string, Situation, boolean]>([
    ['one target is down', targets('down'), false],
    ['all targets are down', { silent: [{ ...aTarget('down'), hasHealthyJob: false }] }, true],
    ['a target is silent', targets('silent'), true],
    ['a target is late', targets('late'), true],
  ])('tells whether the job is silent if %s', (_, situation, isSilent) => {
    const silentJob = isSilent ? { job: 'node', sinceMs: NO_DATA.seenMs } : undefined;
    expect(decide(2, situation)).toEqual({ kind: 'no-data', noData: NO_DATA, text: expect.any(String), silentJob });
  });
});

describe('hasEnded', () => {
  it.each(['down', 'late', 'silent'] as const)('is false for a target that is %s', (why) => {
    expect(hasEnded(aTarget(why))).toBe(false);
  });
});

describe('a running check, after an earlier one has found evidence,', () => {
  const decideAt = (minute: number, last: Verdict | undefined) =>
    decideUnchecked(
      { noData: NO_DATA, isPending: false, failure: undefined, last },
      { atMs: toTimeMs(minute), graceMs: GRACE_MS, requiresCheck: false },
    );
  const held = (text: string | null): Verdict => ({ kind: 'no-data', noData: NO_DATA, text });

  it.each<[string, number, Verdict | undefined, string | null]>([
    ['without a reason at first', 1, undefined, null],
    ['with a reason after two minutes', 2, held(null), 'its data has not been checked yet'],
    ['with the reason that it had', 2, held('down'), 'down'],
    [
      'even if the previous check said that it is over',
      1,
      { kind: 'over', resolution: { because: 'no-result' } },
      null,
    ],
  ])('keeps an alert active %s', (_, minute, last, text) => {
    expect(decideAt(minute, last)).toEqual({ ...held(text), isBeingChecked: true });
  });

  it('lets an alert time out after the grace period, with the text that notifiers recognize', () => {
    const text = 'no data for one hour: nobody knows whether this goes on';
    expect(decideAt(60, held('down'))).toEqual({ kind: 'expired', text });
  });
});
