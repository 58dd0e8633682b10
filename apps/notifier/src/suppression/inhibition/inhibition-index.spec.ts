import { randomRuns } from '@tocsin/common/testing/random-runs';
import { NO_DATA } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, formatLabelSet, labelValue } from '@tocsin/labels/label-set';
import { createMatcher, type Matcher, matchesLabels, type MatchOp } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anAlertWith } from '../../app/testing/an-alert';
import type { AlertChange, StoredAlert } from '../../storage/alerts/alert-store';
import type { Inhibitor } from '../suppression';
import type { InhibitRule } from './inhibit-rule.schema';
import { InhibitionIndex } from './inhibition-index';

const nowMs = Date.UTC(2026, 0, 1);
const minute = 60_000;

describe('InhibitionIndex', () => {
  const critical = { alertname: 'Down', severity: 'critical', job: 'a' };
  const warning = { alertname: 'Slow', severity: 'warning', job: 'a' };
  const usual = rule('severity="critical"', 'severity="warning"', ['job']);

  it.each([
    ['a source with data inhibits a target with data', true, true, true],
    ['a source with data inhibits a target without data', true, false, true],
    ['a source without data does not inhibit a target with data', false, true, false],
    ['a source without data inhibits a target without data', false, false, true],
  ])('%s, however the alerts got into that state', (_, sourceHasData, targetHasData, isInhibited) => {
    const withData = (labels: Labels, hasData: boolean): StoredAlert => {
      const annotations = hasData ? {} : { [NO_DATA]: 'target a is down' };
      return { ...stored(labels), updatedAtMs: nowMs, annotations };
    };
    const alerts = [withData(critical, sourceHasData), withData(warning, targetHasData)];
    const opposites = [withData(critical, !sourceHasData), withData(warning, !targetHasData)];
    const changed = new InhibitionIndex([usual], opposites);
    changed.apply(alerts.map((after, at) => ({ fingerprint: after.fingerprint, before: opposites[at]!, after })));
    for (const index of [new InhibitionIndex([usual], alerts), changed]) {
      expect(index.inhibitedBy(asked(warning), nowMs) !== null).toBe(isInhibited);
      expect(index.sourceEndMs(alerts[0]!.fingerprint)).toBe(alerts[0]!.endsAtMs);
    }
  });

  it.each<[string, InhibitRule[], Labels[], Labels, Labels | null]>([
    ['inhibits by a source with the same values of the equal labels', [usual], [critical], warning, critical],
    ['does not inhibit by a source with another value', [usual], [{ ...critical, job: 'b' }], warning, null],
    ['does not inhibit by a source without the label', [usual], [{ severity: 'critical' }], warning, null],
    [
      'inhibits if both alerts lack the label',
      [usual],
      [{ severity: 'critical' }],
      { severity: 'warning' },
      { severity: 'critical' },
    ],
    [
      'treats an absent label as an empty one',
      [usual],
      [{ severity: 'critical', job: '' }],
      { severity: 'warning' },
      { severity: 'critical', job: '' },
    ],
    ['does not inhibit an alert that is no target', [usual], [critical], { ...warning, severity: 'info' }, null],
    [
      'compares all equal labels',
      [rule('severity="critical"', 'severity="warning"', ['job', 'dc'])],
      [{ ...critical, dc: 'x' }],
      { ...warning, dc: 'y' },
      null,
    ],
    [
      'compares each equal label separately',
      [rule('s="c"', 's="w"', ['a', 'b'])],
      [{ s: 'c', a: 'xy' }],
      { s: 'w', a: 'x', b: 'y' },
      null,
    ],
    [
      'inhibits by every source if there are no equal labels',
      [rule('severity="critical"', 'severity="warning"', [])],
      [{ ...critical, job: 'z' }],
      warning,
      { ...critical, job: 'z' },
    ],
    [
      'finds a source that matches a regex',
      [rule('alertname=~"Do.*"', 'severity!="critical"', ['job'])],
      [critical],
      warning,
      critical,
    ],
    [
      'finds a source that matches one of several values',
      [rule('alertname=~"Up|Down"', 'severity!="critical"', ['job'])],
      [critical],
      warning,
      critical,
    ],
    [
      'finds a source that lacks a label',
      [rule('team=""', 'severity="warning"', ['job'])],
      [critical],
      warning,
      critical,
    ],
    [
      'inhibits labels that are not in the alert store',
      [usual],
      [critical],
      { ...warning, alertname: 'Never seen' },
      critical,
    ],
    [
      'accepts label names that are properties of objects',
      [rule('a="1"', 'b="2"', ['constructor'])],
      [{ a: '1' }],
      { b: '2' },
      { a: '1' },
    ],
  ])('%s', (_, rules, sources, target, by) => {
    const index = new InhibitionIndex(
      rules,
      sources.map((labels) => stored(labels)),
    );
    expect(index.inhibitedBy(asked(target), nowMs)).toEqual(by && inhibitor(fingerprint(by), 0));
  });

  it('returns the first rule of the file that has a source', () => {
    const rules = [
      rule('alertname="Other"', 'severity="warning"', []),
      rule('alertname=~".*own"', 'job=~"."', []),
      rule('alertname="Down"', 'alertname="Slow"', []),
    ];
    const index = new InhibitionIndex(rules, [stored(critical)]);
    expect(index.inhibitedBy(asked(warning), nowMs)?.rule).toBe(1);
    index.apply([
      { fingerprint: fingerprint({ alertname: 'Other' }), before: null, after: stored({ alertname: 'Other' }) },
    ]);
    expect(index.inhibitedBy(asked(warning), nowMs)?.rule).toBe(0);
  });

  it('inhibits before the end of the source, not at its end', () => {
    const index = new InhibitionIndex([usual], [stored(critical, nowMs + minute)]);
    expect(index.inhibitedBy(asked(warning), nowMs + minute - 1)).not.toBeNull();
    expect(index.inhibitedBy(asked(warning), nowMs + minute)).toBeNull();
  });

  it('returns the same source after updates in any order', () => {
    const others = ['b', 'c', 'd'].map((alertname) => stored({ ...critical, alertname }));
    const index = new InhibitionIndex([usual], [stored(critical), ...others]);
    const named = index.inhibitedBy(asked(warning), nowMs);
    for (const alert of others.reverse())
      index.apply([
        { fingerprint: alert.fingerprint, before: alert, after: { ...alert, endsAtMs: alert.endsAtMs + minute } },
      ]);
    expect(index.inhibitedBy(asked(warning), nowMs)).toEqual(named);
  });

  it('returns the same object for all alerts, even after updates', () => {
    const index = new InhibitionIndex([{ ...usual, name: 'down' }], [stored(critical)]);
    const named = index.inhibitedBy(asked(warning), nowMs);
    expect(named).toMatchObject({ ruleName: 'down' });
    const [before, after] = [stored(critical), stored(critical, nowMs + 2 * minute)];
    index.apply([{ fingerprint: before.fingerprint, before, after }]);
    expect(index.inhibitedBy(asked({ ...warning, alertname: 'Other' }), nowMs + minute)).toBe(named);
  });

  it('returns another source when the first one resolves', () => {
    const sources = ['b', 'c', 'd'].map((alertname) => stored({ ...critical, alertname }));
    const index = new InhibitionIndex([usual], sources);
    const seen = new Set<string>();
    for (let ended = 0; ended < sources.length; ended++) {
      const by = index.inhibitedBy(asked(warning), nowMs)!.fingerprint;
      seen.add(by);
      const alert = sources.find((source) => source.fingerprint === by)!;
      index.apply([{ fingerprint: by, before: alert, after: { ...alert, endsAtMs: nowMs } }]);
    }
    expect(seen.size).toBe(3);
    expect(index.inhibitedBy(asked(warning), nowMs)).toBeNull();
  });
});

describe('InhibitionIndex and known bugs of Alertmanager', () => {
  const usual = rule('severity="critical"', 'severity="warning"', ['job']);
  const target = { severity: 'warning', job: 'a' };
  const source = stored({ severity: 'critical', job: 'a' });

  it('stuck inhibition: ends when the source is resolved or deleted', () => {
    const index = new InhibitionIndex([usual], [source]);
    const resolved = { ...source, endsAtMs: nowMs, version: 2 };
    index.apply([{ fingerprint: source.fingerprint, before: source, after: resolved }]);
    expect(index.inhibitedBy(asked(target), nowMs)).toBeNull();
    index.apply([{ fingerprint: source.fingerprint, before: resolved, after: source }]);
    expect(index.inhibitedBy(asked(target), nowMs)).not.toBeNull();
    index.apply([{ fingerprint: source.fingerprint, before: source, after: null }]);
    expect(index.inhibitedBy(asked(target), nowMs)).toBeNull();
  });

  it('stuck inhibition: lasts until the updated end of the source', () => {
    const index = new InhibitionIndex([usual], [stored(source.labels, nowMs + minute)]);
    index.inhibitedBy(asked(target), nowMs);
    index.apply([
      { fingerprint: source.fingerprint, before: source, after: stored(source.labels, nowMs + 2 * minute) },
    ]);
    expect(index.inhibitedBy(asked(target), nowMs + minute)).not.toBeNull();
    expect(index.inhibitedBy(asked(target), nowMs + 2 * minute)).toBeNull();
  });

  it('self inhibition: does not occur for an alert that matches both sides', () => {
    const both = rule('severity=~"warning|critical"', 'severity="warning"', ['job']);
    expect(new InhibitionIndex([both], [stored(target)]).inhibitedBy(asked(target), nowMs)).toBeNull();
  });

  it('self inhibition: an empty rule has no effect', () => {
    const index = new InhibitionIndex([rule('', '', [])], [source, stored(target)]);
    expect(index.inhibitedBy(asked(target), nowMs)).toBeNull();
    expect(index.inhibitedBy(source, nowMs)).toBeNull();
  });

  it('mutual inhibition: alerts that match both sides do not inhibit each other, but another source inhibits both', () => {
    const wide = rule('severity=~"warning|critical"', 'severity="warning"', ['job']);
    const first = stored({ ...target, alertname: 'A' });
    const second = stored({ ...target, alertname: 'B' });
    const index = new InhibitionIndex([wide], [first, second]);
    expect([first, second].map((alert) => index.inhibitedBy(alert, nowMs))).toEqual([null, null]);
    index.apply([{ fingerprint: source.fingerprint, before: null, after: source }]);
    const by = inhibitor(source.fingerprint, 0);
    expect([first, second].map((alert) => index.inhibitedBy(alert, nowMs))).toEqual([by, by]);
  });

  it('inhibition race at start: restored alerts inhibit immediately', () => {
    expect(new InhibitionIndex([usual], [stored(target), source]).inhibitedBy(asked(target), nowMs)).not.toBeNull();
  });
});

describe('InhibitionIndex after random changes', () => {
  it('returns the same as a new index', () => {
    fc.assert(
      fc.property(fc.array(anyRule, { maxLength: 5 }), anyTrace, (rules, trace) => {
        const alertStore = new Map<string, StoredAlert>();
        const index = new InhibitionIndex(rules, []);
        for (const step of trace) {
          const change = applyStep(alertStore, step);
          if (change !== null) index.apply([change]);
          const rebuilt = new InhibitionIndex(rules, alertStore.values());
          for (const labels of [...[...alertStore.values()].map((alert) => alert.labels), step.asked]) {
            const expected = fromScratch(rules, [...alertStore.values()], labels, step.atMs);
            expect(index.inhibitedBy(asked(labels), step.atMs), formatLabelSet(labels)).toEqual(expected);
            expect(rebuilt.inhibitedBy(asked(labels), step.atMs)).toEqual(expected);
          }
        }
      }),
      { numRuns: randomRuns(300) },
    );
  });
});

const anyLabels = fc
  .record({ a: anyOf('', 'x', 'y'), b: anyOf('', 'x'), c: anyOf('x', 'y', 'z') }, { requiredKeys: [] })
  .map((labels): Labels => labels);

const anyMatcher = fc
  .tuple(anyOf('a', 'b', 'c'), anyOf<MatchOp>('=', '!=', '=~', '!~'), anyOf('', 'x', 'x|y', '.+', '[xz]?'))
  .map(([name, op, value]) => matcher(name, op, value));

const anyRule = fc.record({
  name: fc.constant(''),
  source: fc.array(anyMatcher, { maxLength: 2 }),
  target: fc.array(anyMatcher, { maxLength: 2 }),
  equal: fc.subarray(['a', 'b', 'c']),
});

/** Close together, also going backwards. */
const anyTime = fc.integer({ min: 0, max: 8 }).map((step) => nowMs + step);

const anyTrace = fc.array(
  fc.record({
    labels: anyLabels,
    kind: anyOf('store', 'store', 'touch', 'forget'),
    endsAtMs: anyTime,
    atMs: anyTime,
    asked: anyLabels,
  }),
  { maxLength: 30 },
);

function applyStep(
  alertStore: Map<string, StoredAlert>,
  step: { labels: Labels; kind: string; endsAtMs: number },
): AlertChange | null {
  const id = fingerprint(step.labels);
  const before = alertStore.get(id) ?? null;
  if (step.kind === 'forget') alertStore.delete(id);
  else if (step.kind === 'store')
    alertStore.set(id, { ...stored(step.labels, step.endsAtMs), version: (before?.version ?? 0) + 1 });
  else if (before !== null) alertStore.set(id, { ...before, endsAtMs: step.endsAtMs });
  const after = alertStore.get(id) ?? null;
  return before === null && after === null ? null : { fingerprint: id, before, after };
}

/** Alertmanager's documented rule, tested for each alert. */
function fromScratch(
  rules: readonly InhibitRule[],
  alerts: readonly StoredAlert[],
  target: Labels,
  atMs: number,
): Inhibitor | null {
  for (const [position, { source, target: targets, equal }] of rules.entries()) {
    if (!matchesLabels(targets, target)) continue;
    const suitable = alerts.filter(
      ({ labels, endsAtMs }) =>
        endsAtMs > atMs &&
        matchesLabels(source, labels) &&
        equal.every((name) => (labelValue(labels, name) ?? '') === (labelValue(target, name) ?? '')) &&
        !(matchesLabels(source, target) && matchesLabels(targets, labels)),
    );
    const [first] = suitable.map((alert) => alert.fingerprint).sort();
    if (first !== undefined) return inhibitor(first, position);
  }
  return null;
}

/** For a rule without a name. */
function inhibitor(by: string, rule: number): Inhibitor {
  return { kind: 'inhibition', fingerprint: by, rule, ruleName: `#${rule + 1}` };
}

function anyOf<T>(...values: T[]): fc.Arbitrary<T> {
  return fc.constantFrom(...values);
}

function rule(source: string, target: string, equal: string[]): InhibitRule {
  return { name: '', source: matchers(source), target: matchers(target), equal };
}

function matchers(text: string): readonly Matcher[] {
  const parsed = parseMatchers(text, 'utf8');
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.matchers;
}

function matcher(name: string, op: MatchOp, value: string): Matcher {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
}

function asked(labels: Labels) {
  return { fingerprint: fingerprint(labels), labels };
}

function stored(labels: Labels, endsAtMs = nowMs + minute): StoredAlert {
  return { ...anAlertWith(labels, { startsAtMs: nowMs, endsAtMs, updatedAtMs: nowMs }), version: 1, settledIn: [] };
}
