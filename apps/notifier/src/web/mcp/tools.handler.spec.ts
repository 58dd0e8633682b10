import type { AlertStates } from '@tocsin/api/acknowledgements';
import { describe, expect, it } from 'vitest';
import { encodeResult } from './encode-result';
import { TOOLS } from './tools.handler';

/** Runs a tool against an API whose responses are keyed by the last part of their path. */
async function use(name: string, input: object, responses: Record<string, (query: URLSearchParams) => unknown>) {
  const read = async <Result>(path: string) => {
    const { pathname, searchParams } = new URL(path, 'http://tocsin');
    return responses[pathname.split('/').at(-1)!]!(searchParams) as Result;
  };
  const readList = async <Item>(path: string, visit: (item: Item) => void) => (await read<Item[]>(path)).forEach(visit);
  const { inputSchema, run } = TOOLS.find((tool) => tool.name === name)!;
  return JSON.parse(encodeResult(await run({ read, readList }, inputSchema.parse(input))));
}

function anAlert(alertname: string, severity: string, silencedBy: string[] = []) {
  return { fingerprint: alertname, labels: { alertname, severity, instance: 'db1' }, status: { silencedBy } };
}

const many = <Item>(length: number, create: (n: number) => Item) => Array.from({ length }, (_, n) => create(n));

describe('list_alerts', () => {
  it.each([
    ['many warnings', (n: number) => anAlert(`Minor${n % 50}`, 'warning')],
    ['a critical flood', () => anAlert('Flood', 'critical')],
    ['silenced critical alerts', (n: number) => anAlert(`Known${n % 25}`, 'critical', ['s'])],
  ])('keeps the one outage among %s, and says who has acknowledged it', async (_, create) => {
    const acknowledged = [{ acknowledgement: { by: 'bob', at: 0 }, fingerprints: ['Outage'] }];
    const responses = {
      alerts: () => [...many(200, create), anAlert('Outage', 'critical')],
      'alert-states': (): AlertStates => ({ acknowledged, muted: [] }),
    };
    const result = await use('list_alerts', { limit: 2 }, responses);
    expect(result).toMatchObject({ total: 201, byName: { Outage: 1 }, byState: { acknowledged: 1 } });
    expect(result.alerts).toContainEqual({
      labels: anAlert('Outage', 'critical').labels,
      state: 'acknowledged',
      acknowledgement: { by: 'bob', at: '1970-01-01T00:00:00.000Z' },
    });
  });
});

describe('list_silences', () => {
  it('keeps the silence that hides an alert', async () => {
    const responses = {
      alerts: () => [anAlert('Outage', 'critical', ['49'])],
      silences: () => many(50, (n) => ({ id: `${n}` })),
    };
    expect((await use('list_silences', { limit: 1 }, responses)).silences).toEqual([{ id: '49', silencedAlerts: 1 }]);
  });
});

describe('get_timeline', () => {
  const reason = 'repeat interval elapsed';
  const routine = [
    { kind: 'delivered', detail: { reason } },
    { kind: 'verdict', detail: { verdict: reason } },
    { kind: 'received', detail: { change: 'changed' } },
    { kind: 'attempt', detail: { reason, attempts: 2 } },
  ];
  const notable = [
    { kind: 'delivered', detail: { reason, calledAtMs: 1 } },
    { kind: 'failed', detail: { reason } },
    { kind: 'received', detail: { change: 'started' }, fingerprints: ['Outage'] },
  ];
  const responses = {
    alerts: () => [anAlert('Outage', 'critical')],
    timeline: (query: URLSearchParams) =>
      query.has('before') ? { events: notable, next: null } : { events: routine, next: '1.0' },
  };

  it('reads past routine repeats, keeps repeated pages and failures, and names the host', async () => {
    expect(await use('get_timeline', {}, responses)).toEqual({
      leftOut: [expect.stringContaining('includeRoutine')],
      events: [{ kind: 'delivered' }, { kind: 'failed' }, { kind: 'received', targets: ['db1'] }],
    });
    expect((await use('get_timeline', { includeRoutine: true }, responses)).events).toHaveLength(7);
  });

  it('stops reading endless repeats, and says where to continue', async () => {
    const { leftOut } = await use('get_timeline', {}, { timeline: () => ({ events: routine, next: '7.0' }) });
    expect(leftOut).toContainEqual(expect.stringContaining('pass "7.0" as "before"'));
  });
});
