import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from '../testing/fake-server';
import { parseCommandLine } from '../testing/parse-command-line';
import { useTimeZone } from '../testing/time-zone';
import { listRules } from './query-evaluator';

useTimeZone('UTC');

let evaluator: FakeServer;
beforeEach(async () => (evaluator = await FakeServer.start('{"error": "no such rule"}', 'evaluator.url')));
afterEach(() => evaluator.stop());

const rule = (id: string, name: string, more: object) => {
  return { id, name, query: `${id} >\n  0`, health: 'ok', evaluationTime: 0.0021, labels: {}, ...more };
};
const alerting = { type: 'alerting', state: 'inactive' };
const success = (data: object) => ({ status: 'success', data });
const rules = [
  rule('a', 'Quiet', alerting),
  rule('b', 'Late', { ...alerting, health: 'unknown', state: 'unknown' }),
  rule('c', 'job:up', { type: 'recording', health: 'err', lastError: 'no\nanswer', evaluationTime: 12.34 }),
  rule('d', 'Down', { ...alerting, state: 'firing' }),
];
const group = { id: 'g', name: 'web', file: 'web.yml', interval: 90 };

describe('tocsin rules', () => {
  it('list shows failing and firing rules first', async () => {
    evaluator.responses['GET /api/v1/rules?exclude_alerts=true'] = success({ groups: [{ ...group, rules }] });
    const { code, out } = await evaluator.tocsin('rules', 'list');
    expect([code, out.split('\n')]).toEqual([
      0,
      [
        'STATE    RULE    GROUP  DURATION  ERROR OR EXPRESSION',
        'error    job:up  web    12.3s     no answer',
        'firing   Down    web    2ms       d > 0',
        'unknown  Late    web              b > 0',
        'ok       Quiet   web    2ms       a > 0',
        '',
      ],
    ]);
  });

  it('list asks the notifier only if nothing listens at the default address of the evaluator', async () => {
    const { url, responses } = evaluator;
    const closedUrl = `http://127.0.0.1:${await freePort()}`;
    const list = async (defaultUrl: string, ...argv: string[]): Promise<string> => {
      const { flags } = parseCommandLine('rules list', [`--notifier.url=${url}`, ...argv]);
      let printed = '';
      const print = (text: string) => void (printed += text);
      await listRules(flags.withDefaults({ 'evaluator.url': defaultUrl }), [], { out: print, err: print });
      return printed;
    };
    const forwarded = 'GET /api/tocsin/v1/rules?exclude_alerts=true';
    responses[forwarded] = success({ groups: [{ ...group, rules }] });
    expect(await list(closedUrl)).toContain('Quiet');
    await expect(list(url)).rejects.toThrow('404');
    await expect(list(closedUrl, `--evaluator.url=${closedUrl}`)).rejects.toThrow('cannot reach');
    responses[forwarded] = '';
    await expect(list(closedUrl)).rejects.toThrow('the notifier knows of none');
  });

  it('list shows each warning of the datasource once, with its rules', async () => {
    const warned = ['A', 'B', 'C', 'D', 'E'].map((name) => {
      return rule(name, name, { ...alerting, warnings: ['a store is down', ...(name === 'E' ? ['odd'] : [])] });
    });
    evaluator.responses['GET /api/v1/rules?exclude_alerts=true'] = success({ groups: [{ ...group, rules: warned }] });
    const { out } = await evaluator.tocsin('rules', 'list');
    expect(out.split('\n').slice(6)).toEqual([
      '',
      'Warning from the datasource for A, B, C and 2 more: a store is down',
      'Warning from the datasource for E: odd',
      '',
    ]);
  });

  it('evaluations shows the last evaluations of rules', async () => {
    const named = (name: string) => `GET /api/v1/rules?exclude_alerts=true&rule_name%5B%5D=${name}`;
    evaluator.responses = {
      // Like Prometheus 2.42, this server also returns rules with other names.
      [named('Down&rule_name%5B%5D=job%3Aup')]: success({ groups: [{ ...group, rules }] }),
      [named('None')]: success({ groups: [] }),
      'GET /api/tocsin/v1/rules/g/c/evaluations': success({ evaluations: [] }),
      'GET /api/tocsin/v1/rules/g/d/evaluations': success({
        evaluations: [
          { time: '2026-01-01T00:01:30Z', duration: 1, samples: 0, error: 'timeout', curl: 'curl x' },
          { time: '2026-01-01T00:00:00Z', duration: 0.1, samples: 3, curl: 'curl y' },
        ],
      }),
    };
    const { out } = await evaluator.tocsin('rules', 'evaluations', 'Down', 'job:up');
    expect(out.split('\n')).toEqual([
      'job:up, group web of web.yml, every 1m30s',
      '  c > 0',
      '  Not evaluated yet by this evaluator.',
      '',
      'Down, group web of web.yml, every 1m30s',
      '  d > 0',
      'TIME                         DURATION  SAMPLES  ERROR',
      'Thu 2026-01-01 00:01:30 UTC  1.0s      0        timeout',
      'Thu 2026-01-01 00:00:00 UTC  100ms     3',
      'Repeat the last query: curl x',
      '',
    ]);
    expect(await evaluator.tocsin('rules', 'evaluations', 'None')).toMatchObject({
      code: 1,
      err: "tocsin: error: there is no rule named 'None'\n",
    });
  });

  const tried = {
    time: '2026-01-01T00:00:00Z',
    query: 'up == 0',
    sampleCount: 2,
    samples: [{ labels: { __name__: 'up', job: 'a' }, value: '1.5e+00' }],
    warnings: ['a shard is unavailable'],
    evaluationTime: 0.004,
  };

  it('try shows the alerts that a rule would create', async () => {
    const alerts = [
      { state: 'pending', labels: { alertname: 'Down', job: 'a' }, annotations: { summary: 'a is down' } },
    ];
    evaluator.responses['POST /api/tocsin/v1/rules/evaluate'] = success({ ...tried, type: 'alerting', alerts });
    const flags = [
      '--alert=Down',
      '--for=5m',
      '--label=severity=page',
      '--annotation=summary={{ $labels.job }} = down',
    ];
    const { code, out } = await evaluator.tocsin('rules', 'try', 'up == 0', ...flags, '--at=2026-01-01T00:00:00Z');
    expect(JSON.parse(evaluator.requests[0]?.body ?? '')).toEqual({
      expr: 'up == 0',
      alert: 'Down',
      for: '5m',
      labels: { severity: 'page' },
      annotations: { summary: '{{ $labels.job }} = down' },
      time: '2026-01-01T00:00:00.000Z',
    });
    expect([code, out.split('\n')]).toEqual([
      0,
      [
        'up == 0',
        '2 samples at 2026-01-01T00:00:00Z, in 4ms',
        '  up{job="a"}  1.5',
        '  and 1 more',
        'warning: a shard is unavailable',
        '',
        'Alerts',
        '  pending  {alertname="Down", job="a"}',
        '    summary: a is down',
        '',
      ],
    ]);
  });

  it('try shows only samples without --alert and --record, and exits with 1 if the rule fails', async () => {
    const series = [{ labels: { __name__: 'expression' }, value: '+Inf' }];
    evaluator.responses['POST /api/tocsin/v1/rules/evaluate'] = success({
      ...{ ...tried, sampleCount: 1, warnings: [] },
      ...{ type: 'recording', series, error: 'too many' },
    });
    const lines = ['up == 0', '1 sample at 2026-01-01T00:00:00Z, in 4ms', '  up{job="a"}  1.5', 'error: too many', ''];
    expect(await evaluator.tocsin('rules', 'try', 'up')).toMatchObject({ code: 1, out: lines.join('\n') });
    const recorded = await evaluator.tocsin('rules', 'try', 'up', '--record=x');
    expect(recorded.out).toContain('\nRecorded\n  expression  +Inf\n');
  });

  it.each([
    [['--for=5m'], '--for requires --alert'],
    [['--annotation=a=b', '--record=x'], '--annotation requires --alert'],
    [['--alert=A', '--record=x'], '--alert and --record cannot be used together'],
    [['--label=x'], "--label: expected name=value, got 'x'"],
    [[], 'URL: 404: no such rule'],
  ])('try %j fails', async (flags, error) => {
    const { code, err } = await evaluator.tocsin('rules', 'try', 'up', ...flags);
    expect([code, err.replace(evaluator.url, 'URL')]).toEqual([1, `tocsin: error: ${error}\n`]);
  });
});
