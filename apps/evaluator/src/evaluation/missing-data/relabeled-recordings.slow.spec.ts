import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import type { Datasource } from '../../datasource/datasource';
import { aRuleGroup } from '../../testing/a-rule-group';
import { playSeries } from '../../testing/play-series';

type Relabel = (labels: Labels) => Labels;

const addTenant: Relabel = (labels) => ({ ...labels, tenant: 't' });

function rename(from: string, to: string, prefix = ''): Relabel {
  return ({ [from]: value, ...labels }) => (value === undefined ? labels : { ...labels, [to]: prefix + value });
}

const CHANGES: Record<string, Relabel> = {
  'is unchanged': (labels) => labels,
  'is added': addTenant,
  'is dropped': ({ env: _, ...labels }) => labels,
  'is added, and another is dropped': ({ env: _, ...labels }) => addTenant(labels),
  'is renamed from instance': rename('instance', 'node'),
  'is renamed from job, and another is added': (labels) => addTenant(rename('job', 'service')(labels)),
  'gets another value': rename('env', 'env', 'x-'),
};

function host(instance: string, mem: string, up = '1x20'): string[] {
  const labels = `{job="node",env="prod",instance="${instance}"}`;
  return [`mem${labels} ${mem}`, `up${labels} ${up}`];
}

const RECOVERS = host('a', '90x4 10x20');
const DIES = host('a', '90x4 stale', '1x4 0x20');
const KEEPS_FIRING = host('b', '90x20');
const HEALTHY = host('b', '5x20');
const NO_DATA = [expect.stringMatching(/^no data/)];

interface Scenario {
  readonly record?: string;
  readonly alert?: string;
  /** Whether the alert reads what the previous evaluation recorded. */
  readonly isLagging?: boolean;
  /** Rewrites the queries from the fifth minute on. */
  readonly fault?: (expr: string) => string;
}

/** Returns what is sent after the alerts have fired, without times and names. */
async function play(relabel: Relabel, series: readonly string[], scenario: Scenario = {}): Promise<string[]> {
  const { record = 'mem * 1', alert = 'r:used > 80', fault = (same) => same } = scenario;
  const rules = [{ record: 'r:used', expr: record }, { expr: alert }];
  const groups = [aRuleGroup({ rules: scenario.isLagging ? rules.toReversed() : rules })];
  const through = (source: Datasource): Datasource => ({
    isRemote: true,
    query: (expr, atMs, signal) => source.query(atMs > 300_000 ? fault(expr) : expr, atMs, signal),
  });
  const { changes } = await playSeries({ series, groupsAt: () => groups, until: 8, through, relabel });
  const states = changes.map((change) => change.split(' ').slice(2).join(' '));
  return [...new Set(states)].filter((state) => state !== 'firing');
}

/** Hides the raw series of host `a` and their history, as when Thanos loses a sidecar. */
function loseHost(expr: string): string {
  return expr.replace(/\b(mem|up)\b(?![{|"])/g, '$1{}').replace(/\b(?:mem|up)\{|\{(?=__name__)/g, '$&instance!="a",');
}

describe.each(Object.entries(CHANGES))('if a label of a recorded series %s', (_, relabel) => {
  it.each([
    ['recovers', RECOVERS, 'resolved: the value is now 10, threshold 80'],
    ['dies', DIES, 'no data: target a is down'],
    ['is removed', host('a', '90x4 stale', '1x4 stale'), 'resolved: target-removed'],
    ['drops the series', host('a', '90x4 stale'), 'resolved: series-gone'],
  ])('the alert tells that its host %s', async (_what, series, expected) => {
    expect(await play(relabel, [...series, ...KEEPS_FIRING])).toEqual([expected]);
  });

  it.each(['sum(mem)', 'sum by (job, env) (mem)', 'sum without (instance) (mem)'])(
    '%s has no data only if the dead host matters',
    async (record) => {
      expect(await play(relabel, [...DIES, ...HEALTHY], { record })).toEqual(['no data: target a is down']);
      const series = [...RECOVERS, ...host('b', '5x3 stale', '1x3 0x20')];
      expect(await play(relabel, series, { record })).toEqual(['resolved: the value is now 10, threshold 80']);
    },
  );

  it.each([
    ['sum by (job, env) (mem)', 'r:used > quota'],
    ['sum without (instance) (mem)', 'r:used / quota > 1'],
    ['sum without (instance) (mem)', 'r:used > quota or r:used > 1000'],
  ])('%s may be joined to a series with the new labels, as in %s', async (record, alert) => {
    const pairs = Object.entries(relabel({ job: 'node', env: 'prod' })).map(([name, value]) => `${name}="${value}"`);
    const playWith = (series: readonly string[]) =>
      play(relabel, [...series, ...HEALTHY, `quota{${pairs.join(',')}} 80x20`], { record, alert });
    expect(await playWith(DIES)).toEqual(['no data: target a is down']);
    expect(await playWith(RECOVERS)).toEqual([expect.stringMatching(/^resolved/)]);
  });

  it('the alert has no data if the datasource loses its inputs, but not the recorded series', async () => {
    const sent = await play(relabel, [...host('a', '90x20'), ...HEALTHY], { fault: loseHost });
    expect(sent).toEqual([expect.stringMatching(/^no data: no data/)]);
  });
});

describe('an alert on a relabeled series', () => {
  it('resolves by the recorded series if both the name and the value of a label have changed', async () => {
    const relabel = rename('instance', 'node', 'x-');
    expect(await play(relabel, [...RECOVERS, ...KEEPS_FIRING])).toEqual([expect.stringMatching(/^resolved/)]);
    expect(await play(relabel, [...DIES, ...HEALTHY])).toEqual(NO_DATA);
  });

  it.each(['mem * 1', 'sum without (instance) (mem)'])('may select the added label of %s', async (record) => {
    const scenario = { record, alert: 'r:used{tenant="t"} > 80' };
    expect(await play(addTenant, [...RECOVERS, ...HEALTHY], scenario)).toEqual([expect.stringMatching(/^resolved/)]);
    expect(await play(addTenant, [...DIES, ...HEALTHY], scenario)).toEqual(['no data: target a is down']);
  });

  it('resolves despite an unimportant dead host if the recorded series lags behind its inputs', async () => {
    const series = [...RECOVERS, ...host('b', '5x3 stale', '1x3 0x20')];
    const sent = await play(addTenant, series, { record: 'sum(mem)', isLagging: true });
    expect(sent).toEqual([expect.stringMatching(/^resolved/)]);
  });

  it('resolves if the recording rule has the threshold', async () => {
    const scenario = { record: 'mem > 80', alert: 'r:used' };
    expect(await play(addTenant, [...RECOVERS, ...KEEPS_FIRING], scenario)).toEqual(['resolved: no-result']);
  });

  it('has no data if a default value replaces lost inputs', async () => {
    const scenario = { record: 'sum(mem) or vector(0)', fault: loseHost };
    expect(await play(addTenant, host('a', '90x20'), scenario)).toEqual(NO_DATA);
  });

  it('does not take a label for added because only the lost inputs had it', async () => {
    const series = [...host('a', '90x20'), 'mem{job="node",instance="b"} 5x20'];
    expect(await play(addTenant, series, { record: 'sum by (env) (mem)', fault: loseHost })).toEqual(NO_DATA);
  });

  it('stays as it is at first if the check fails', async () => {
    const fault = (expr: string) => (expr.startsWith('topk') ? '(' : expr);
    expect(await play(addTenant, RECOVERS, { fault })).toEqual([]);
  });
});
