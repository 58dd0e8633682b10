import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import { compileRelabelRegex } from '@tocsin/labels/relabel/relabel-regex';
import { describe, expect, it } from 'vitest';
import { listJobsWithoutData } from '../../api/rule-view';
import type { Datasource } from '../../datasource/datasource';
import { aRuleGroup, type GroupText } from '../../testing/a-rule-group';
import { type Play, playSeries } from '../../testing/play-series';
import { createSystemGroup } from '../system-alerts/system-rules';
import type { RemovedJobs } from './removed-jobs';

type RuleText = NonNullable<GroupText['rules']>[number];

/** The series of a target of job `node`, by metric. */
function target(instance: string, metrics: Record<string, string>, more = ''): string[] {
  return Object.entries(metrics).map(([name, values]) => `${name}{job="node",instance="${instance}"${more}} ${values}`);
}

function play(rules: string | RuleText | readonly RuleText[], series: readonly string[], more: Partial<Play> = {}) {
  const groups = [aRuleGroup({ rules: [typeof rules === 'string' ? { expr: rules } : rules].flat() })];
  return playSeries({ series, groupsAt: () => groups, until: 30, ...more });
}

/** What is sent after the alerts have begun to fire. */
async function ends(...args: Parameters<typeof play>): Promise<string[]> {
  const { changes } = await play(...args);
  const begun = changes.findIndex((change) => !change.endsWith('firing'));
  return begun < 0 ? [] : changes.slice(begun);
}

function withRemovedJob(removedAtMinute: number): RemovedJobs {
  return { listRemovedJobs: async () => new Map([['node', removedAtMinute * 60_000]]) };
}

const UP = '1x200';
const GOES_DOWN = { mem: '90x9 stale', up: '1x9 0x200' };
const UNKNOWN = 'ended: no data for one hour: nobody knows whether this goes on';

describe('an alert that leaves the result', () => {
  it("has its new value in the format of the rule's annotations", async () => {
    const rule = { expr: 'free < 0.1', annotations: { summary: '{{ $value | humanizePercentage }} is free' } };
    expect(await ends(rule, target('a', { free: '0.039x9 0.9107x20', up: UP }))).toEqual([
      '10m a resolved: the value is now 91.07%, threshold 10%',
    ]);
  });

  it.each<[string, Record<string, string>, string[]]>([
    [
      'resolves if its value is normal',
      { mem: '90x9 71x20', up: UP },
      ['10m a resolved: the value is now 71, threshold 80'],
    ],
    ['resolves if only its series is gone', { mem: '90x9 stale', up: UP }, ['11m a resolved: series-gone']],
    ['resolves if its target was removed', { mem: '90x9 stale', up: '1x9 stale' }, ['10m a resolved: target-removed']],
    ['is kept if its target is down', GOES_DOWN, ['11m a no data: target a is down']],
    [
      'resolves however few series its target has left',
      { mem: '90x9 stale', up: UP, scrape_samples_scraped: '900x9 40x200' },
      ['11m a resolved: series-gone'],
    ],
    ['resolves if its value is NaN', { mem: '90x9 NaN NaN', up: UP }, ['10m a resolved: the value is NaN']],
    [
      'is kept if its probe fails',
      { mem: '90x9 stale', up: UP, probe_success: '1x9 0x30' },
      ['11m a no data: target a is down (probe_success is 0)'],
    ],
    [
      'is kept if its sender dies',
      { mem: '90x9', up: '1x9' },
      ['15m a no data: no data from job node since 00:09 UTC'],
    ],
    ['goes on unnoticed after one failed scrape', { mem: '90x9 stale 90x30', up: '1x9 0 1x30' }, []],
    [
      'goes on if its series ends a moment before its target is reported down',
      { mem: '90x9 stale', up: '1x10 0x200' },
      ['11m a no data: target a is down'],
    ],
    [
      'goes on when its data is back',
      { mem: '90x9 stale _x3 90x30', up: '1x9 0x3 1x30' },
      ['11m a no data: target a is down', '14m a firing'],
    ],
    [
      'resolves when its data is back with a normal value',
      { mem: '90x9 stale _x3 79.99999x30', up: '1x9 0x3 1x30' },
      ['11m a no data: target a is down', '14m a resolved: the value is now 79.99999, threshold 80'],
    ],
    [
      'resolves when its target is removed after it was down',
      { mem: '90x9 stale', up: '1x9 0x9 stale' },
      ['11m a no data: target a is down', '20m a resolved: target-removed'],
    ],
    ['resolves without up if other series go on', { mem: '90x9', load: UP, disk: UP }, ['15m a resolved: series-gone']],
    [
      'is kept without up if all series end',
      { mem: '90x9', load: '1x9' },
      ['15m a no data: no data from job node since 00:13 UTC'],
    ],
  ])('%s', async (_, metrics, expected) => {
    expect(await ends('mem > 80', target('a', metrics))).toEqual(expected);
  });

  it('goes on if its samples arrive between the query of its rule and the checks', async () => {
    const through = (source: Datasource): Datasource => {
      let isLate = true;
      return {
        query: (expr, atMs, signal) => {
          const isMissed = isLate && atMs > 600_000;
          if (isMissed) isLate = false;
          return source.query(isMissed ? 'nothing' : expr, atMs, signal);
        },
      };
    };
    expect(await ends('mem > 80', target('a', { mem: '90x40', up: UP }), { through })).toEqual([]);
  });

  it.each([
    ['resolves if its job was removed from the datasource', 10, '14m a resolved: target-removed'],
    [
      'is kept if a sender has taken over its removed job, and dies',
      5,
      '15m a no data: no data from job node since 00:09 UTC',
    ],
  ])('%s', async (_, removedAtMinute, expected) => {
    const scrapePools = withRemovedJob(removedAtMinute);
    expect(await ends('mem > 80', target('a', { mem: '90x9', up: '1x9' }), { scrapePools })).toEqual([expected]);
  });

  it('is kept for five minutes if the checks of its exporter cannot be queried', async () => {
    const through = (source: Datasource): Datasource => ({
      query: async (expr, atMs, signal) =>
        expr.includes('probe_success') ? { kind: 'failed', reason: 'too busy' } : source.query(expr, atMs, signal),
    });
    const series = target('a', { mem: '90x9 stale', up: UP, mysql_up: '1x9 0x30' });
    expect(await ends('mem > 80', series, { through })).toEqual([
      "15m a resolved: the rule no longer returns it, and its data couldn't be checked",
    ]);
  });

  it('is kept with on_no_data: keep if its series names no source', async () => {
    const sent = await ends({ expr: 'mem > 80', on_no_data: 'keep' }, ['mem 90x9 stale']);
    expect(sent).toEqual(['11m A no data: no data since 00:09 UTC']);
  });

  it('waits two minutes after an outage if its series names no source', async () => {
    const groups = [aRuleGroup({ rules: [{ expr: 'mem > 80' }] })];
    const groupsAt = (minute: number) => (minute >= 10 && minute < 20 ? [] : groups);
    const play = async (values: string) =>
      (await playSeries({ series: [`mem ${values}`], groupsAt, until: 30 })).changes;
    expect(await play('90x9 _x12 90x10')).toEqual(['0m A firing']);
    expect(await play('90x9')).toEqual(['0m A firing', '22m A resolved: series-gone']);
  });

  it('names the error of the scrape if the datasource knows it', async () => {
    const failures = [{ labels: { job: 'node', instance: 'a' }, reason: 'connection refused' }];
    const through = (source: Datasource) => Object.assign(source, { scrapeFailures: async () => failures });
    const sent = await ends('mem > 80', target('a', GOES_DOWN), { through });
    expect(sent).toEqual(['11m a no data: target a is down (connection refused)']);
  });

  it.each<[string, string, string[], string[]]>([
    ['absent', 'absent(mem)', ['mem _x10 1x30'], ['10m A resolved: no-result']],
    ['time', 'vector(time()) < 600', [], ['10m A resolved: no-result']],
    ['other alerts', 'ALERTS{alertname="B"}', ['ALERTS{alertname="B"} 1x9 stale'], ['10m A resolved: no-result']],
    ['up', 'up == 0', target('a', { up: '0x9 1x30' }), ['10m a resolved: the value is now 1']],
    [
      'unless',
      'mem > 80 unless maintenance',
      target('a', { mem: '90x40', maintenance: '_x10 1x30', up: UP }),
      ['10m a resolved: no-result'],
    ],
    [
      'too few targets, of which none is left',
      'count by (job) (up == 1) < 2',
      target('a', { up: '1x9 0x30' }),
      ['10m node resolved: no-result'],
    ],
    [
      'a target that was removed long ago, but is still in the range',
      'increase(errors[20m]) > 0',
      target('a', { errors: '0+1x5 stale', up: '1x5 stale' }),
      ['24m a resolved: target-removed'],
    ],
    [
      'a deleted group of pushed metrics',
      'failed > 0',
      ['failed{job="backup"} 1x9 stale', 'push_time_seconds{job="backup"} 1x9 stale'],
      ['10m backup resolved: target-removed'],
    ],
    [
      'a Pushgateway that is down',
      'failed > 0',
      ['failed{job="backup"}', 'push_time_seconds{job="backup"}', 'pushgateway_build_info{job="gateway"}'].map(
        (series) => `${series} 1x9 stale`,
      ),
      ['11m backup no data: no data from job backup since 00:09 UTC'],
    ],
    [
      'a Pushgateway that has lost its groups',
      'failed > 0',
      [
        ...['failed', 'push_time_seconds'].map((name) => `${name}{job="backup"} 1x9 stale`),
        ...target('gateway', { pushgateway_build_info: UP, process_start_time_seconds: '1x9 2x30' }),
      ],
      ['11m backup no data: no data from job backup since 00:09 UTC'],
    ],
    ['a guard', 'mem > 80 and on (instance) up == 1', target('a', GOES_DOWN), ['11m a no data: target a is down']],
    [
      'an exporter that has lost one of its servers',
      'lag > 5',
      [
        ...target('a', { up: UP }),
        ...target('a', { lag: '9x9 stale', pg_up: '1x9 0x30' }, ',server="x"'),
        ...target('a', { lag: '1x40', pg_up: UP }, ',server="y"'),
      ],
      ['11m a no data: target a is down (pg_up is 0)'],
    ],
    [
      'a failing check about something else',
      'mem > 80',
      [...target('a', { mem: '90x9 stale', up: UP }), ...target('a', { link_up: '0x40' }, ',device="x"')],
      ['11m a resolved: series-gone'],
    ],
    [
      'absent beside a series that does not exist',
      'absent(up{job="node"}) or errors{job="node"} > 0',
      target('a', { up: `_x10 ${UP}` }),
      ['10m node resolved: no-result'],
    ],
    [
      'the label host in place of job and instance',
      'mem > 80',
      ['mem{host="h"} 90x9', 'cpu{host="h"} 1x40', 'disk{host="h"} 1x40'],
      ['15m A resolved: series-gone'],
    ],
    ['a series that nothing else is known of', 'mem > 80', ['mem 90x9', 'other 1x40'], ['15m A resolved: series-gone']],
  ])('is judged rightly with %s', async (_, expr, series, expected) => {
    expect(await ends(expr, series)).toEqual(expected);
  });

  it('is judged by its own series if the rule replaces a label', async () => {
    const series = [
      ...target('a', { mem: '90x9 71x30', up: UP }),
      ...target('b', { mem: '5x8 stale', up: '1x8 0x30' }),
    ];
    const rule = { expr: 'mem > 80', labels: { instance: 'host-{{ $labels.instance }}' } };
    expect(await ends(rule, series)).toEqual([expect.stringMatching(/^10m host-a resolved/)]);
  });
});

describe('an alert with a range', () => {
  it('is kept while its rate fades, and until the range is full again', async () => {
    const series = target('a', { errors: '0+600x19 _x12 19200+600x30', up: '1x19 _x12 1x30' });
    expect(await ends('rate(errors[10m]) > 8', series, { until: 50 })).toEqual([
      '24m a no data: no data from job node since 00:19 UTC',
      '32m a no data: its data is back, but not yet complete',
      '40m a firing',
    ]);
  });

  it.each([
    ['rate(errors[10m]) > 5', 'a'],
    ['sum by (job) (rate(errors[10m])) > 5', 'node'],
  ])('is kept if a scrape is late while the range is still filling: %s', async (expr, name) => {
    // At 36m, the rate is extrapolated to just above the threshold. At 37m, the last sample is too old for that.
    const errors = '0+600x19 _x12 19200 _ 20400 _x3 22800+600x30';
    const series = target('a', { errors, up: '1x19 _x12 1 _ 1 _x3 1x30' });
    const sent = await ends(expr, series, { until: 50 });
    expect(sent.at(-1)).toBe(`36m ${name} firing`);
  });

  describe('that has a second gap while its range is filling', () => {
    const expr = 'rate(errors[10m]) > 8';
    // The data is missing from 20m to 31m, and again from 36m to 59m.
    const errors = '0+600x19 _x12 19200+600x3 _x24 36000+600x30';
    const series = target('a', { errors, up: '1x19 _x12 1x3 _x24 1x30' });
    const isInSecondGap = (minute: number) => minute >= 36 && minute < 62;
    const listResolved = (changes: readonly string[]) => changes.filter((change) => change.includes('resolved'));

    it('is kept if the evaluator was down', async () => {
      const groups = [aRuleGroup({ rules: [{ expr }] })];
      const groupsAt = (minute: number) => (isInSecondGap(minute) ? [] : groups);
      expect(listResolved(await ends(expr, series, { groupsAt, until: 75 }))).toEqual([]);
    });

    it('is kept if the datasource was down', async () => {
      const through = (source: Datasource): Datasource => ({
        query: async (text, atMs, signal) =>
          isInSecondGap(atMs / 60_000) ? { kind: 'failed', reason: 'refused' } : source.query(text, atMs, signal),
      });
      expect(listResolved(await ends(expr, series, { through, until: 75 }))).toEqual([]);
    });

    it('is kept if it was last seen between two long outages', async () => {
      const twice = target('a', {
        errors: '0+600x19 stale _x19 24000+600x2 stale _x9 31800+600x30',
        up: '1x19 0x19 1x2 0x9 1x30',
      });
      const sent = await ends('rate(errors[5m]) > 5.5', twice, { until: 60 });
      expect(sent).toContain('43m a firing');
      expect(listResolved(sent)).toEqual([]);
    });

    it('is kept if its sender dies again soon after its return', async () => {
      const brief = target('a', { errors: '0+600x19 _x12 19200+600x1', up: '1x19 _x12 1x1' });
      expect(listResolved(await ends('rate(errors[5m]) > 8', brief, { until: 60 }))).toEqual([]);
    });
  });

  it('is not held up by a series that has ended without a stale marker', async () => {
    const series = [...target('a', { errors: '0+600x19 11400x30' }), ...target('b', { errors: '0x19' })];
    expect(await ends('sum by (job) (rate(errors[5m])) > 5', series)).toEqual([
      expect.stringMatching(/^2[12]m node res/),
    ]);
  });

  it('resolves after two ranges if its series keeps getting far fewer samples, even if some queries fail', async () => {
    const through = (source: Datasource): Datasource => ({
      query: async (text, atMs, signal) =>
        Math.floor(atMs / 60_000) % 7 === 6 ? { kind: 'failed', reason: 'busy' } : source.query(text, atMs, signal),
    });
    const sparse = Array.from({ length: 20 }, (_, at) => `${12_000 + at} _ _`).join(' ');
    const series = target('a', { errors: `0+600x19 ${sparse}`, up: UP });
    const sent = await ends('rate(errors[10m]) > 8', series, { through, until: 70 });
    expect(sent.at(-1)).toMatch(/^43m a resolved/);
  });

  it('resolves after an outage when the range is full again', async () => {
    const series = target('a', { errors: '0+600x19 stale _x11 19200+60x30', up: '1x19 0x11 1x30' });
    expect((await ends('rate(errors[10m]) > 8', series, { until: 50 })).at(-1)).toMatch(
      /^40m a resolved: the value is now 0\.\d+, threshold 8/,
    );
  });

  it('times out after an hour, even if its range is still filling', async () => {
    const series = target('a', { errors: '0+600x39 stale _x49 54000+60x60', up: '1x39 0x49 1x60' });
    const sent = await ends('rate(errors[30m]) > 8', series, { until: 120 });
    expect(sent.slice(-2)).toEqual(['90m a no data: its data is back, but not yet complete', `106m a ${UNKNOWN}`]);
  });

  it('is not held up by a new series', async () => {
    const series = [
      ...target('a', { errors: '0x2 100x60', up: UP }),
      ...target('b', { errors: '_x19 0x60', up: `_x19 ${UP}` }),
    ];
    expect(await ends('sum by (job) (increase(errors[20m])) > 10', series)).toEqual([
      '22m node resolved: the value is now 0, threshold 10',
    ]);
  });

  it('is kept if a new datasource does not reach back to it', async () => {
    const series = [
      ...target('a', { errors: '0+60x40' }, ',store="old"'),
      ...target('a', { errors: '_x20 0+60x40' }, ',store="new"'),
    ];
    const through = (source: Datasource): Datasource => ({
      query: (expr, atMs, signal) => {
        const store = atMs < 21 * 60_000 ? 'old' : 'new';
        const ofStore = expr.replaceAll(/errors(\{)?/g, (_, brace) => `errors{store="${store}"${brace ? ',' : '}'}`);
        return source.query(ofStore, atMs, signal);
      },
    });
    expect(await ends('sum by (job) (increase(errors[10m])) > 500', series, { through, until: 40 })).toEqual([
      '22m node no data: its data is back, but not yet complete',
      '29m node firing',
    ]);
  });
});

describe('an aggregated alert', () => {
  const healthy = target('c', { mem: '10x200', up: UP });

  it('is kept if the target with the problem is down', async () => {
    const sent = await ends('max by (job) (mem) > 80', [...target('a', GOES_DOWN), ...healthy]);
    expect(sent).toEqual(['11m node no data: target a is down']);
  });

  it.each(['max by (job) (mem) > 80', 'max by (job) (avg_over_time(mem[2m])) > 80'])(
    'resolves at once if only a target without the problem is down: %s',
    async (expr) => {
      const down = target('b', { mem: '10x8 stale', up: '1x8 0x200' });
      const sent = await ends(expr, [...target('a', { mem: '90x9 20x30', up: UP }), ...down]);
      expect(sent).toEqual([expect.stringMatching(/^10m node resolved: the value is now \d+, threshold 80/)]);
    },
  );

  it('is kept when the others recover long after a target with the problem went down', async () => {
    const series = [...target('a', GOES_DOWN), ...target('b', { mem: '90x24 10x30', up: UP })];
    expect(await ends('max by (job) (mem) > 80', series)).toEqual(['26m node no data: target a is down']);
  });

  it('is kept when the others recover long after the sender of a target with the problem died', async () => {
    const series = [...target('a', { mem: '90x9', up: '1x9' }), ...target('b', { mem: '90x24 10x30', up: UP })];
    const sent = await ends('max by (job) (mem) > 80', series);
    expect(sent).toEqual(['26m node no data: no data from job node since 00:09 UTC']);
  });

  it('resolves if the pod with the problem is deleted', async () => {
    const sent = await ends('max by (job) (mem) > 80', [
      ...target('a', { mem: '90x9 stale', up: '1x9 stale' }),
      ...healthy,
    ]);
    expect(sent).toEqual(['10m node resolved: the value is now 10, threshold 80']);
  });

  it('is kept with a quantile whose slow target is down', async () => {
    const buckets = (instance: string, fast: string, all: string, up: string) => [
      ...target(instance, { up }),
      ...target(instance, { took_bucket: fast }, ',le="1"'),
      ...['10', '+Inf'].flatMap((le) => target(instance, { took_bucket: all }, `,le="${le}"`)),
    ];
    const series = [
      ...buckets('a', '0+60x9 540x9 stale', '0+60x19 stale', '1x19 0x30'),
      ...buckets('b', '0+60x50', '0+60x50', UP),
    ];
    const sent = await ends('histogram_quantile(0.9, sum by (job, le) (rate(took_bucket[5m]))) > 2', series);
    expect(sent).toEqual([expect.stringMatching(/node no data: target a is down$/)]);
  });
});

describe('an alert on a recorded series', () => {
  const recorded = { record: 'job:mem:max', expr: 'max by (job) (mem)', labels: { team: 'x' } };
  const alert = { expr: 'job:mem:max{team="x",job="node"} > 80' };
  const healthy = target('c', { mem: '10x200', up: UP });

  it.each([alert, { expr: 'max_over_time(job:mem:max[2m]) > 80' }])(
    'uses the inputs of the recording rule: $expr',
    async (rule) => {
      const sent = await ends([recorded, rule], [...target('a', GOES_DOWN), ...healthy]);
      expect(sent).toEqual([expect.stringMatching(/node no data: target a is down$/)]);
    },
  );

  it('resolves with a range over it while a target without the problem is down', async () => {
    const series = [
      ...target('a', { mem: '90x19 20x30', up: UP }),
      ...target('b', { mem: '10x8 stale', up: '1x8 0x40' }),
    ];
    const sent = await ends([recorded, { expr: 'avg_over_time(job:mem:max[5m]) > 80' }], series);
    expect(sent).toEqual([expect.stringMatching(/^2[01]m node resolved/)]);
  });

  it('does not evaluate a recording rule over days again', async () => {
    const rules = [{ ...recorded, expr: 'min by (job) (min_over_time(mem[3d]))' }, alert];
    const { changes, queries } = await play(rules, target('a', { mem: '90x9 71x30', up: UP }));
    expect(changes.at(-1)).toBe('10m node resolved: the value is now 71, threshold 80');
    expect(queries[10]!.filter((query) => query.includes('[3d]'))).toHaveLength(1);
  });

  it('resolves with the recorded value', async () => {
    const sent = await ends([recorded, alert], target('a', { mem: '90x9 71x30', up: UP }));
    expect(sent).toEqual(['10m node resolved: the value is now 71, threshold 80']);
  });

  it('goes on if it is evaluated before its recording rule after a restart', async () => {
    const [records, alerts] = [aRuleGroup({ name: 'records', rules: [recorded] }), aRuleGroup({ rules: [alert] })];
    const groupsAt = (minute: number) => (minute >= 10 && minute < 20 ? [] : [alerts, records]);
    const series = target('a', { mem: '90x40', up: UP });
    expect((await playSeries({ series, groupsAt, until: 30 })).changes).toEqual(['1m node firing']);
  });

  it("has no data while its recording rule exceeds its group's limit", async () => {
    const records = aRuleGroup({ name: 'records', limit: 1, rules: [{ record: 'used', expr: 'mem' }] });
    const groups = [records, aRuleGroup({ rules: [{ expr: 'used > 80' }] })];
    const withIds = ['1', '2'].flatMap((id) => target('a', { mem: '_x10 90x30' }, `,id="${id}"`));
    const series = [...target('a', { mem: '90x9 stale', up: UP }), ...withIds];
    const { changes } = await playSeries({ series, groupsAt: () => groups, until: 30 });
    expect(changes).toEqual([
      '0m a firing',
      expect.stringMatching(/ a no data: its data arrives or is recorded late$/),
    ]);
  });

  it('is judged by the series itself if its rule is elsewhere', async () => {
    const sent = await ends(alert, ['job:mem:max{job="node",team="x"} 90x9 stale', ...healthy]);
    expect(sent).toEqual(['11m node resolved: series-gone']);
  });
});

describe('the alerts of a pair of servers', () => {
  const compiled = compileRelabelRegex('replica');
  const relabelConfigs = (compiled.ok ? [{ action: 'labeldrop', regex: compiled.regex }] : []) as RelabelConfig[];
  const pair = (one: Record<string, string>, two: Record<string, string>) => [
    ...target('a', one, ',replica="1"'),
    ...target('a', two, ',replica="2"'),
  ];
  const DIES = { mem: '90x9', up: '1x9' };

  it.each<[string, string[], string[]]>([
    ['go on if one dies', pair(DIES, { mem: '90x200', up: UP }), []],
    [
      'resolve with the living one',
      pair(DIES, { mem: '90x19 71x200', up: UP }),
      ['20m a resolved: the value is now 71, threshold 80'],
    ],
    [
      'resolve when the last one does',
      pair({ mem: '90x9 71x200', up: UP }, { mem: '90x14 72x200', up: UP }),
      ['15m a resolved: the value is now 72, threshold 80'],
    ],
    [
      'resolve if the other one starts with a normal value',
      pair(DIES, { mem: '_x20 71x200', up: `_x20 ${UP}` }),
      ['15m a no data: no data from job node since 00:09 UTC', '20m a resolved: the value is now 71, threshold 80'],
    ],
    [
      'resolve if the living one has removed the target',
      pair(DIES, { mem: '90x11 stale', up: '1x11 stale' }),
      ['14m a resolved: target-removed'],
    ],
    [
      'end without data if both die',
      pair(DIES, DIES),
      ['15m a no data: no data from job node since 00:09 UTC', `74m a ${UNKNOWN}`],
    ],
  ])('%s', async (_, series, expected) => {
    expect(await ends('mem > 80', series, { relabelConfigs, until: 90 })).toEqual(expected);
  });

  it('go on while that of a new server is pending', async () => {
    const series = pair(DIES, { mem: '_x12 90x200', up: `_x12 ${UP}` });
    expect(await ends({ expr: 'mem > 80', forMs: 300_000 }, series, { relabelConfigs })).toEqual([]);
  });

  it('resolve with the living one if the rule combines them', async () => {
    const sent = await ends('max by (instance) (mem) > 80', pair(DIES, { mem: '90x19 71x200', up: UP }));
    expect(sent).toEqual(['20m a resolved: the value is now 71, threshold 80']);
  });
});

describe('the state "no data"', () => {
  const DOWN = '11m a no data: target a is down';

  it.each<[RuleText, Play['onNoData'], string[]]>([
    [{}, null, [DOWN, `70m a ${UNKNOWN}`]],
    [{ on_no_data: 'keep' }, null, [DOWN]],
    [{ on_no_data: 'alert' }, 'resolve', [DOWN]],
    [{ on_no_data: 'resolve' }, null, ['10m a resolved: no-result']],
    [{}, 'keep', [DOWN]],
    [{ keepFiringForMs: 300_000 }, null, [DOWN, `70m a ${UNKNOWN}`]],
  ])('ends as the rule %j and the default %s say', async (rule, onNoData, expected) => {
    const sent = await ends({ expr: 'mem > 80', ...rule }, target('a', GOES_DOWN), {
      onNoData: onNoData ?? null,
      until: 90,
    });
    expect(sent).toEqual(expected);
  });

  it('does not count towards for', async () => {
    const series = target('a', { mem: '90x2 stale _x9 90x30', up: '1x2 0x9 1x30' });
    expect((await play({ expr: 'mem > 80', forMs: 300_000 }, series)).changes).toEqual(['15m a firing']);
  });

  it('comes before keep_firing_for', async () => {
    const series = target('a', { mem: '90x9 stale _x9 71x30', up: '1x9 0x9 1x30' });
    const sent = await ends({ expr: 'mem > 80', keepFiringForMs: 300_000 }, series);
    expect(sent).toEqual([DOWN, '20m a firing', '25m a resolved: the value is now 71, threshold 80']);
  });

  it('does not count the time in which the evaluator is off', async () => {
    const groups = [aRuleGroup({ rules: [{ expr: 'mem > 80' }] })];
    const groupsAt = (minute: number) => (minute >= 20 && minute < 70 ? [] : groups);
    const { changes } = await playSeries({ series: target('a', GOES_DOWN), groupsAt, until: 160 });
    expect(changes.at(-1)).toBe(`120m a ${UNKNOWN}`);
  });

  it('does not keep new alerts out of a rule with a limit', async () => {
    const groups = [aRuleGroup({ limit: 1, rules: [{ expr: 'mem > 80' }] })];
    const series = [...target('a', GOES_DOWN), ...target('b', { mem: '10x14 90x30', up: UP })];
    expect((await playSeries({ series, groupsAt: () => groups, until: 20 })).changes).toContain('15m b firing');
  });

  it.each<[string, RuleText[], string]>([
    ['its rule is removed', [{ alert: 'Other', expr: 'other' }], '22m a resolved: rule-removed'],
    ['its rule no longer reads the series', [{ expr: 'mem{instance!="a"} > 80' }], '20m a resolved: no-result'],
    ['its rule gets on_no_data: resolve', [{ expr: 'mem > 80', on_no_data: 'resolve' }], '20m a resolved: no-result'],
    ['its rule has another threshold', [{ expr: 'mem > 85' }], DOWN],
  ])('ends, or not, when %s', async (_, rules, last) => {
    const [before, after] = [[aRuleGroup({ rules: [{ expr: 'mem > 80' }] })], [aRuleGroup({ rules })]];
    const groupsAt = (minute: number) => (minute < 20 ? before : after);
    expect((await playSeries({ series: target('a', GOES_DOWN), groupsAt, until: 30 })).changes.at(-1)).toBe(last);
  });

  it('begins if the datasource has lost its data', async () => {
    const through = (source: Datasource): Datasource => ({
      query: (expr, atMs, signal) =>
        source.query(atMs < 600_000 ? expr : expr.replaceAll(/\b(mem|up)\b/g, 'lost'), atMs, signal),
    });
    const sent = await ends('mem > 80', target('a', { mem: '90x40', up: UP }), { through });
    expect(sent).toEqual(['11m a no data: no data from job node since 00:09 UTC']);
  });

  it('does not begin if the datasource supports only the rule query', async () => {
    const through = (source: Datasource): Datasource => ({
      query: (expr, atMs, signal) => source.query(expr === 'mem > 80' ? expr : 'nothing', atMs, signal),
    });
    expect(await ends('mem > 80', target('a', GOES_DOWN), { through })).toEqual(['10m a resolved: no-result']);
  });

  it('does not begin if the check queries fail', async () => {
    const through = (source: Datasource): Datasource => ({
      query: async (expr, atMs, signal) =>
        expr.startsWith('topk') && atMs < 900_000
          ? { kind: 'failed', reason: 'too busy' }
          : source.query(expr, atMs, signal),
    });
    expect(await ends('mem > 80', target('a', { mem: '90x9 71x30', up: UP }), { through })).toEqual([
      '15m a resolved: the value is now 71, threshold 80',
    ]);
  });

  it('looks back to the last result if the datasource was unavailable', async () => {
    const through = (source: Datasource): Datasource => ({
      query: async (expr, atMs, signal) =>
        expr === 'mem > 80' && atMs > 540_000 && atMs < 1_500_000
          ? { kind: 'failed', reason: 'unavailable' }
          : source.query(expr, atMs, signal),
    });
    const sent = await ends('mem > 80', target('a', { mem: '90x9 stale', up: '1x9 stale' }), { through });
    expect(sent).toEqual(['25m a resolved: target-removed']);
  });
});

describe('the cost of missing data', () => {
  const many = (count: number, metrics: (at: number) => Record<string, string>) => {
    return Array.from({ length: count }, (_, at) => target(`host${at}`, metrics(at))).flat();
  };

  it('is nothing while nothing ends, and three queries for an end', async () => {
    const { queries } = await play('mem > 80', target('a', { mem: '90x2 71x9', up: UP }), { until: 5 });
    expect(queries.map(({ length }) => length - 1)).toEqual([0, 0, 0, 3, 0, 0]);
  });

  it('does not grow with the number of alerts', async () => {
    const series = many(1_000, (at) => ({ mem: `90x${2 + (at % 3)} stale`, up: `1x${2 + (at % 3)} 0x9` }));
    const { queries, changes } = await play('mem > 80', series, { until: 7 });
    expect(changes.filter((change) => change.endsWith('is down'))).toHaveLength(1_000);
    expect(queries.map(({ length }) => length - 1)).toEqual([0, 0, 0, 4, 5, 5, 3, 3]);
    expect(Math.max(...queries.flat().map(({ length }) => length))).toBeLessThan(2_000);
  });

  it('never includes a query for all series, however many sources without up have stopped', async () => {
    const series = Array.from({ length: 100 }, (_, at) => `mem{host="host${at}"} 90x2 stale`);
    const { queries } = await play('mem > 80', series, { until: 3 });
    const forAnyName = queries.flat().filter((query) => query.includes('[^:A]'));
    expect(forAnyName).toEqual([expect.stringContaining('host=~"host0|')]);
  });
});

describe('a job without data', () => {
  const system = [createSystemGroup(['TocsinDatasourceWithoutData'])];
  const own = 'up{job="tocsin",instance="self"} 1x200';

  it.each<[string, string, string[]]>([
    ['fires until it is back', '1x9 _x20 1x100', ['14m node firing', '30m node resolved: no-result']],
    ['ends without good news after an hour', '1x9', ['14m node firing', `73m node ${UNKNOWN}`]],
    ['does not fire if it was removed', '1x9 stale', []],
  ])('%s', async (_, up, expected) => {
    const { changes } = await playSeries({ series: [own, ...target('a', { up })], groupsAt: () => system, until: 90 });
    expect(changes).toEqual(expected);
  });

  it('does not fire for a series without a job', async () => {
    const { changes } = await playSeries({ series: [own, 'up{instance="a"} 1x9'], groupsAt: () => system, until: 30 });
    expect(changes).toEqual([]);
  });

  it('does not fire if its scrape pool was removed', async () => {
    const series = [own, ...target('a', { up: '1x9' })];
    const { changes } = await playSeries({
      series,
      groupsAt: () => system,
      until: 30,
      scrapePools: withRemovedJob(10),
    });
    expect(changes).toEqual([]);
  });

  it('is listed with its kept alerts, but a single target that is down is not', async () => {
    const series = [
      ...target('a', GOES_DOWN),
      ...target('b', { up: UP }),
      ...['x', 'y'].flatMap((name) => [`mem{job="db",instance="${name}"} 90x9`, `up{job="db",instance="${name}"} 1x9`]),
    ];
    const { states } = await play('mem > 80', series);
    expect(listJobsWithoutData(await states.latest([aRuleGroup().id]))).toEqual([
      { job: 'db', since: '1970-01-01T00:09:00Z', keptAlerts: 2 },
    ]);
  });
});
