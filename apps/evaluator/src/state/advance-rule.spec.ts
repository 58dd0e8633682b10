import { runToCompletion } from '@tocsin/common/time/slices';
import { NO_DATA } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { vector as result } from '../datasource/fake-datasource';
import { NO_QUERY_RESULTS } from '../rules/expansion';
import { aRule } from '../testing/a-rule-group';
import { advanceRule as advanceInSlices, skipEvaluationGap } from './advance-rule';
import { getSampleLabels, NO_ALERTS, type RuleAlerts, type Verdict } from './alert-state';

const advanceRule = (...args: Parameters<typeof advanceInSlices>) => runToCompletion(advanceInSlices(...args));

const external = { labels: {}, url: '' };
const at = (evaluationTimeMs: number, limit = 0) => ({
  evaluationTimeMs,
  intervalMs: 60_000,
  limit,
  external,
  queryResults: NO_QUERY_RESULTS,
});

function decodeAlerts(state: RuleAlerts): string[] {
  return Array.from(state.values(), ({ labels, state: { phase } }) => `${labels['host'] ?? ''} ${phase}`);
}

describe('advanceRule', () => {
  it('labels alerts with the labels of the sample, overwritten by those of the rule and the alert name', () => {
    const rule = aRule({
      alert: 'Down',
      labels: { severity: 'page', job: 'mine', host: '{{ $labels.instance }}!', dropped: '' },
    });
    const sample = { __name__: 'up', instance: 'a', job: 'theirs', dropped: 'x', alertname: 'theirs' };
    const [alert] = advanceRule(rule, NO_ALERTS, result(sample), at(0)).state.values();
    expect(alert?.labels).toEqual({ instance: 'a', job: 'mine', severity: 'page', host: 'a!', alertname: 'Down' });
  });

  it('updates value and annotations, which does not count as a change to save', () => {
    const rule = aRule({ annotations: { text: '{{ $labels.__name__ }} {{ $value }}' } });
    const first = advanceRule(rule, NO_ALERTS, result({ labels: { __name__: 'x', host: 'a' }, value: 1 }), at(0));
    const second = advanceRule(
      rule,
      first.state,
      result({ labels: { __name__: 'y', host: 'a' }, value: 2 }),
      at(60_000),
    );
    expect([first.isChanged, second.isChanged]).toEqual([true, false]);
    expect([...second.state.values()]).toMatchObject([
      { value: 2, annotations: { text: 'y 2' }, state: { firedAtMs: 0 } },
    ]);
  });

  it('keeps value and annotations during keep_firing_for', () => {
    const rule = aRule({ annotations: { text: '{{ $value }}' }, keepFiringForMs: 300_000 });
    const first = advanceRule(rule, NO_ALERTS, result({ labels: { host: 'a' }, value: 7 }), at(0));
    const second = advanceRule(rule, first.state, result(), at(60_000));
    expect([...second.state.values()]).toMatchObject([
      { value: 7, annotations: { text: '7' }, state: { phase: 'firing' } },
    ]);
  });

  it('still fires if a template function has a bug, and returns the bug for the log', () => {
    const rule = aRule({ annotations: { text: '{{ $labels.host | toUpper }}' } });
    const bug = new TypeError('planted');
    const upper = vi.spyOn(String.prototype, 'toUpperCase').mockImplementationOnce(() => {
      throw bug;
    });
    onTestFinished(() => upper.mockRestore());
    const { state, templateBug } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0));
    expect([state.size, templateBug]).toEqual([1, bug]);
  });

  it('uses the error of a label template as the value of the label', () => {
    const rule = aRule({ labels: { size: '{{ $labels.size | humanize }}' } });
    const first = advanceRule(rule, NO_ALERTS, result({ host: 'a', size: '1000' }), at(0));
    const second = advanceRule(rule, first.state, result({ host: 'a', size: 'big' }), at(60_000));
    const why = 'error calling humanize: strconv.ParseFloat: parsing "big": invalid syntax';
    const reason = `error executing template __alert_A: template: __alert_A:1:130: executing "__alert_A" at <humanize>: ${why}`;
    expect([second.error, second.templateFailure]).toEqual([null, reason]);
    expect(Array.from(second.state.values(), ({ labels, state: { phase } }) => [labels['size'], phase])).toEqual([
      [`<error expanding template: ${reason}>`, 'firing'],
      ['1k', 'resolved'],
    ]);
  });

  describe('for annotations of an active alert', () => {
    const text = '{{ $labels.__name__ }} {{ $value }} {{ $externalURL }}';
    const seen = (change: { labels?: Labels; value?: number } = {}) =>
      result({ labels: { __name__: 'x', host: 'a', ...change.labels }, value: change.value ?? 1 });
    const rule = aRule({ annotations: { text }, labels: { host: 'b' } });
    const known = advanceRule(rule, NO_ALERTS, seen(), at(0)).state;
    const expandAnnotations = (state: RuleAlerts): Labels | undefined => [...state.values()][0]?.annotations;

    it('reuses them if nothing they depend on has changed', () => {
      const next = advanceRule(rule, known, seen(), at(60_000)).state;
      expect(expandAnnotations(next)).toBe(expandAnnotations(known));
      expect([...next.values()][0]).toBe([...known.values()][0]);
    });

    it.each([
      ['the value', rule, seen({ value: 2 }), at(1), 'x 2 '],
      ['the sign of a zero', rule, seen({ value: -0 }), at(1), 'x -0 '],
      ['a label the alert lacks', rule, seen({ labels: { __name__: 'y' } }), at(1), 'y 1 '],
      ['a label the rule replaces', rule, seen({ labels: { host: 'z' } }), at(1), 'x 1 '],
      ['the external URL', rule, seen(), { ...at(1), external: { labels: {}, url: 'u' } }, 'x 1 u'],
      ['the rule', aRule({ annotations: { text: 'new' }, labels: { host: 'b' } }), seen(), at(1), 'new'],
    ])('expands them again after a change of %s', (_, rule, seen, context, text) => {
      const next = advanceRule(rule, known, seen, context).state;
      expect([expandAnnotations(next)?.['text'], expandAnnotations(next) === expandAnnotations(known)]).toEqual([
        text,
        false,
      ]);
    });

    it('expands them at every evaluation if they contain the time', () => {
      const rule = aRule({ annotations: { text: '{{ now }}' } });
      const first = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0));
      const second = advanceRule(rule, first.state, result({ host: 'a' }), at(60_000));
      expect([first, second].map(({ state }) => expandAnnotations(state))).toEqual([{ text: '0' }, { text: '60' }]);
    });

    it('has the start of the alert in $activeAt, even after it fired before', () => {
      const rule = aRule({ annotations: { text: '{{ $activeAt.Unix }}' } });
      let state: RuleAlerts = NO_ALERTS;
      const texts = [true, true, false, true].map((isSeen, minute) => {
        state = advanceRule(rule, state, isSeen ? result({ host: 'a' }) : result(), at(minute * 60_000)).state;
        return expandAnnotations(state)?.['text'];
      });
      expect(texts).toEqual(['0', '0', '0', '180']);
    });
  });

  it.each([
    ['stay the same', 'a b c', []],
    ['end', 'a c', ['b']],
    ['appear', 'a x b c', []],
    ['swap places', 'b a c', []],
    ['are replaced', 'a x c', ['b']],
  ])('finds the alert of each series when series %s', (_, hosts, resolved) => {
    const rule = aRule({ annotations: { text: '{{ $labels.host }} {{ $value }}' } });
    const series = (names: string, value: number) =>
      result(...names.split(' ').map((host) => ({ labels: { __name__: 'x', host }, value })));
    let { state } = advanceRule(rule, NO_ALERTS, series('a b c', 0), at(0));
    for (const minute of [1, 2]) {
      ({ state } = advanceRule(rule, state, series(hosts, minute), at(minute * 60_000)));
      const firing = hosts.split(' ').map((host) => `${host} firing`);
      expect(decodeAlerts(state)).toEqual([...firing, ...resolved.map((host) => `${host} resolved`)]);
      const texts = Array.from(state.values(), ({ annotations }) => annotations['text']);
      expect(texts).toEqual([
        ...hosts.split(' ').map((host) => `${host} ${minute}`),
        ...resolved.map((host) => `${host} 0`),
      ]);
    }
  });

  it('gives a series another alert when the value in its labels changes', () => {
    const rule = aRule({ labels: { host: '{{ $value }}', team: 'db' } });
    const first = advanceRule(rule, NO_ALERTS, result({ labels: { job: 'x' }, value: 1 }), at(0));
    const second = advanceRule(rule, first.state, result({ labels: { job: 'x' }, value: 2 }), at(60_000));
    expect(decodeAlerts(second.state)).toEqual(['2 firing', '1 resolved']);
  });

  it.each(['a', 'b'])('fails if two samples give the same alert, and changes nothing (%s)', (host) => {
    const rule = aRule();
    const { state } = advanceRule(rule, NO_ALERTS, result({ __name__: 'x', host: 'a' }), at(0));
    const twins = result({ __name__: 'x', host }, { __name__: 'y', host });
    expect(advanceRule(rule, state, twins, at(60_000))).toMatchObject({
      state,
      isChanged: false,
      isRejected: true,
      error: 'vector contains metrics with the same labelset after applying alert labels',
    });
  });

  it("marks an alert that has timed out with no data, so that it isn't reported as resolved", () => {
    const { state } = advanceRule(aRule(), NO_ALERTS, result({ host: 'a' }), at(0));
    const verdicts = new Map(state.keys().map((key) => [key, { kind: 'expired', text: 'target is down' }] as const));
    const [alert] = advanceRule(aRule(), state, result(), { ...at(60_000), verdicts }).state.values();
    expect(alert).toMatchObject({ state: { phase: 'resolved' }, annotations: { [NO_DATA]: 'target is down' } });
  });

  it('continues with alerts that were loaded after a restart, and drops a pending one without a result', () => {
    const rule = aRule({ forMs: 60_000 });
    const { state } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }, { host: 'b' }), at(0));
    const loaded = new Map(state.entries().map(([key, alert]) => [key, { ...alert, annotationSource: null }] as const));
    const next = advanceRule(rule, loaded, result({ host: 'a' }), at(60_000));
    expect(decodeAlerts(next.state)).toEqual(['a firing']);
    expect(next).toMatchObject({ isRejected: false, isOverLimit: false, isOverBudget: false });
  });

  it('keeps alerts that are missing in an incomplete result', () => {
    const { state } = advanceRule(aRule(), NO_ALERTS, result({ host: 'a' }, { host: 'b' }), at(0));
    const partial = { ...result({ host: 'b' }), isComplete: false };
    expect(decodeAlerts(advanceRule(aRule(), state, partial, at(60_000)).state).sort()).toEqual([
      'a firing',
      'b firing',
    ]);
  });

  it('fails above the limit: existing alerts stay active or resolve, and new ones are rejected', () => {
    const rule = aRule();
    const { state } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }, { host: 'b' }), at(0, 2));
    const over = advanceRule(rule, state, result({ host: 'b' }, { host: 'c' }, { host: 'd' }), at(60_000, 2));
    expect(over.error).toBe('exceeded limit of 2 with 3 alerts');
    expect(decodeAlerts(over.state)).toEqual(['b firing', 'a resolved']);
    const back = advanceRule(rule, over.state, result({ host: 'b' }, { host: 'c' }), at(120_000, 2));
    expect(back.error).toBeNull();
    expect(decodeAlerts(back.state)).toEqual(['b firing', 'c firing', 'a resolved']);
  });

  describe.each([
    ['above the limit', { limit: 1 }],
    ['without memory for new alerts', { reserve: () => false }],
  ])('%s', (_, restriction) => {
    it('lets a pending alert fire, and saves that', () => {
      const rule = aRule({ forMs: 60_000 });
      const { state } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0));
      const next = advanceRule(rule, state, result({ host: 'a' }, { host: 'b' }), { ...at(60_000), ...restriction });
      expect(decodeAlerts(next.state)).toEqual(['a firing']);
      expect(next).toMatchObject({ isChanged: true, error: expect.any(String) });
    });

    it("doesn't resolve an alert whose successor is rejected", () => {
      const rule = aRule({ labels: { size: '{{ $value }}' } });
      const { state } = advanceRule(rule, NO_ALERTS, result({ labels: { host: 'a' }, value: 1 }), at(0));
      const grown = result({ labels: { host: 'a' }, value: 2 }, { host: 'b' });
      expect(decodeAlerts(advanceRule(rule, state, grown, { ...at(60_000), ...restriction }).state)).toEqual([
        'a firing',
      ]);
    });
  });

  it.each([undefined, (bytes: number) => bytes < 10_000_000])(
    'admits a surge that fits, even if its first alert is large (%#)',
    (reserve) => {
      const hosts = Array.from({ length: 1_001 }, (_, index) => ({
        host: index === 0 ? 'x'.repeat(100_000) : `${index}`,
      }));
      expect(advanceRule(aRule(), NO_ALERTS, result(...hosts), { ...at(0), reserve }).state.size).toBe(1_001);
    },
  );

  it('does not reactivate a resolved alert above the limit', () => {
    const rule = aRule();
    const first = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0, 1));
    const gone = advanceRule(rule, first.state, result(), at(60_000, 1));
    const over = advanceRule(rule, gone.state, result({ host: 'a' }, { host: 'b' }), at(120_000, 1));
    expect([over.error, ...decodeAlerts(over.state)]).toEqual(['exceeded limit of 1 with 2 alerts', 'a resolved']);
  });

  it('keeps alerts firing if the number of results varies around the limit', () => {
    const rule = aRule();
    let state = NO_ALERTS;
    const phases: string[] = [];
    for (let minute = 0; minute < 20; minute++) {
      const hosts = Array.from({ length: 3 + (minute % 3) }, (_, host) => ({ host: `${host}` }));
      ({ state } = advanceRule(rule, state, result(...hosts), at(minute * 60_000, 4)));
      phases.push(
        ...[...state.values()].filter(({ labels }) => Number(labels['host']) < 3).map((alert) => alert.state.phase),
      );
    }
    expect(new Set(phases)).toEqual(new Set(['firing']));
  });

  it('does not count resolved alerts towards the limit', () => {
    const rule = aRule();
    const first = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0, 1));
    const second = advanceRule(rule, first.state, result({ host: 'b' }), at(60_000, 1));
    expect([second.error, ...decodeAlerts(second.state)]).toEqual([null, 'b firing', 'a resolved']);
  });
});

describe('advanceRule, with missing data', () => {
  const noData = { seenMs: 0, sinceMs: 60_000, backSinceMs: null, endingTargets: 0 };
  const checked: Verdict = { kind: 'no-data', noData, text: null };
  const checking: Verdict = { ...checked, isBeingChecked: true };

  /** Returns an alert that was sent at 0 ms and whose check started at 60,000 ms, after one more evaluation. */
  function advanceAgain(verdict: Verdict, atMs: number) {
    const rule = aRule();
    const [key, alert] = [...advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0)).state][0]!;
    const sent = new Map([[key, { ...alert, state: { ...alert.state, lastSentMs: 0 } }]]);
    const { state } = advanceRule(rule, sent, result(), { ...at(60_000), verdicts: new Map([[key, checking]]) });
    return advanceRule(rule, state, result(), { ...at(atMs), verdicts: new Map([[key, verdict]]) }).state.get(key)!;
  }

  it.each([
    ['keeps the start of a check while it runs', checking, 120_000, 60_000],
    ['moves the start if the clock was set back', checking, 30_000, 30_000],
    ['clears the start afterward, so that notifications repeat again', checked, 120_000, undefined],
  ])('%s', (_, verdict, atMs, expectedMs) => {
    expect(advanceAgain(verdict, atMs).checkStartedMs).toBe(expectedMs);
  });

  /** Returns the state of a rule whose alert was seen at 0 ms, and had no data at 60,000 ms. */
  function loseData(rule: ReturnType<typeof aRule>): RuleAlerts {
    const { state } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0));
    const verdicts = new Map(Array.from(state.keys(), (key) => [key, checked]));
    return advanceRule(rule, state, result(), { ...at(60_000), verdicts }).state;
  }

  it('lets a pending alert fire once it has had data for all of `for`', () => {
    const rule = aRule({ forMs: 120_000 });
    const back = advanceRule(rule, loseData(rule), result({ host: 'a' }), at(600_000)).state;
    expect(decodeAlerts(back)).toEqual(['a pending']);
    expect(decodeAlerts(advanceRule(rule, back, result({ host: 'a' }), at(660_000)).state)).toEqual(['a firing']);
  });

  it("doesn't let an alert with no data crowd out a new one under `limit`", () => {
    const state = loseData(aRule());
    const verdicts = new Map(Array.from(state.keys(), (key) => [key, checked]));
    const next = advanceRule(aRule(), state, result({ host: 'b' }), { ...at(120_000, 1), verdicts });
    expect(decodeAlerts(next.state)).toEqual(['b firing', 'a firing']);
  });

  it("keeps the reason of an alert that has timed out, so that its resends don't call it resolved", () => {
    const state = new Map([['a', advanceAgain({ kind: 'expired', text: 'timed out' }, 120_000)]]);
    expect(advanceRule(aRule(), state, result(), at(180_000)).state.get('a')?.annotations[NO_DATA]).toBe('timed out');
  });

  it('sends a new reason only once the check has ended', () => {
    expect(advanceAgain({ ...checking, text: 'down' }, 120_000).state).toMatchObject({ lastSentMs: 0 });
    expect(advanceAgain({ ...checked, text: 'down' }, 120_000).state).toMatchObject({ lastSentMs: null });
  });
});

describe('getSampleLabels', () => {
  const rule = aRule({ labels: { job: 'mine' } });
  const [alert] = advanceRule(
    rule,
    NO_ALERTS,
    result({ __name__: 'up', host: 'a', job: 'node' }),
    at(0),
  ).state.values();

  it("returns the labels with which a missing-data check finds the alert's series", () => {
    expect(getSampleLabels(rule, alert!)).toEqual({ host: 'a', job: 'node' });
  });

  it("leaves out the rule's labels after a restart", () => {
    expect(getSampleLabels(rule, { ...alert!, annotationSource: null })).toEqual({ host: 'a' });
  });
});

describe('skipEvaluationGap', () => {
  it('excludes time without evaluations from pending alerts, and drops them after a long gap', () => {
    const rule = aRule({ forMs: 300_000 });
    const { state } = advanceRule(rule, NO_ALERTS, result({ host: 'a' }), at(0));
    expect(skipEvaluationGap(state, 0, 3_600_000)).toBe(state);
    expect([...skipEvaluationGap(state, 600_000, 3_600_000).values()]).toMatchObject([
      { state: { activeAtMs: 600_000 } },
    ]);
    expect(skipEvaluationGap(state, 3_600_001, 3_600_000).size).toBe(0);
  });
});
