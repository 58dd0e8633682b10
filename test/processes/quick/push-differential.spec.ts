import { gzipSync } from 'node:zlib';
import { type WireField, wireFile } from '@tocsin/common/protobuf/testing/wire-bytes';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { sendRawRequest, PushServer, type RawResponse, type RawRequest } from '../../support/push-server';
import { Pushgateway } from '../../support/pushgateway';
import { type Random, seededRandom } from '../../support/random';
import { Started } from '../../support/started';

/**
 * Sends the same requests to Tocsin's push API and to Debian's Pushgateway 1.5.1. Responses and groups must be the
 * same, except for the differences listed at the end.
 */

const started = new Started();
afterAll(() => started.stopAll());

let theirUrl: string;
let ourUrl: string;

beforeAll(async () => {
  theirUrl = (await started.add(Pushgateway.start())).url;
  ourUrl = (await started.add(PushServer.start())).url;
});

const WIPE: RawRequest = { method: 'PUT', path: '/api/v1/admin/wipe' };

beforeEach(async () => {
  expect([await ask(WIPE)].flat().map(({ status }) => status)).toEqual([202, 202]);
  // Pushgateway wipes after its response.
  await expect.poll(async () => (await groupsAt(theirUrl)).length).toBe(0);
});

/** The responses of Pushgateway and of Tocsin. */
async function ask(request: RawRequest): Promise<[theirs: RawResponse, ours: RawResponse]> {
  return Promise.all([sendRawRequest(theirUrl, request), sendRawRequest(ourUrl, request)]);
}

const INCONSISTENT = 'pushed metrics are invalid or inconsistent with existing metrics: ';

/** The parts that must be the same. Of contradictions, only the beginning: Pushgateway prints a protobuf message. */
function comparable({ status, headers, body }: RawResponse): object {
  const isContradiction = body.startsWith(INCONSISTENT) && !body.includes('timestamps');
  const { 'content-type': type, allow, location } = headers;
  // Tocsin adds a line of advice.
  const text = status === 400 ? body.split('\n')[0] : body;
  return { status, type, allow, location, body: isContradiction ? INCONSISTENT : text };
}

async function expectSame(request: RawRequest): Promise<void> {
  const [theirs, ours] = await ask(request);
  expect(comparable(ours), show(request)).toEqual(comparable(theirs));
}

async function expectSameGroups(what = ''): Promise<void> {
  const ours = await groupsAt(ourUrl);
  // Pushgateway deletes a group only after it has responded.
  await expect.poll(() => groupsAt(theirUrl), { message: what }).toEqual(ours);
}

/** All groups, with 1 instead of times of pushes. */
async function groupsAt(url: string): Promise<object[]> {
  const { body } = await sendRawRequest(url, { method: 'GET', path: '/api/v1/metrics' });
  const { data } = JSON.parse(body, (name, value: unknown) => {
    if (name === 'time_stamp') return undefined;
    return typeof value === 'string' && /^1\.[78]\d*e\+09$/.test(value) ? '1' : value;
  }) as { data: { labels: Record<string, string> }[] };
  const keyed = data.map((group) => [JSON.stringify(Object.entries(group.labels).sort()), group] as const);
  return keyed.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
}

function show({ method, path, headers, body }: RawRequest): string {
  return JSON.stringify([
    method,
    path,
    headers,
    typeof body === 'string' ? body : body && Buffer.from(body).toString(),
  ]);
}

const put = (path: string, body: string | Uint8Array = '', headers = {}): RawRequest => {
  return { method: 'PUT', path: `/metrics/job${path}`, headers, body };
};

const PROTOBUF = 'application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited';
const double = (value: number) => ({ double: value });

/** Families with one metric each. */
function protobuf(...families: [name: string, type: number, metric: WireField[]][]): Uint8Array {
  return wireFile(families.map(([name, type, metric]) => [[1, name], [3, type], [4, metric]])); // prettier-ignore
}

const HISTOGRAM = `# HELP h A histogram\\n with \\\\
# TYPE h histogram
h_bucket{a="b",le="0.5"} 1
h_bucket{a="b",le="1e6"} 2
h_bucket{a="b",le="+Inf"} 3
h_sum{a="b"} 1.5e9
h_count{a="b"} 3
`;
const SUMMARY = '# TYPE s summary\ns{quantile="0.5"} 1\ns{quantile="0.99"} NaN\ns_sum 3\ns_count 4\n';

describe('push API, compared with Pushgateway 1.5.1,', () => {
  it.each([
    ...['/a', '/a/', '/a/b/c', '/a/b/c/d/', '/a/b', '/a/b/c/', '/a/b/c/b/d', '/a/job/b', '/a%20b/c/d+e', '/a%2Fb/c'],
    ...[
      '/a/b-c/d',
      '/a/__b/c',
      '/a/b/%C3%BC',
      '@base64/YS9i',
      '@base64/YQ==',
      '@base64/=',
      '/a/b@base64/ZGZkZi9zZHNkLw',
    ],
    ...['/a/b@base64/Y', '/a/b@base64/Y+', '/a/b%40base64/YQ', '/a/b@base64/%C3', '/a/@base64/YQ', '', '/', 's/a'],
  ])('reads the path %s', async (path) => {
    await expectSame(put(path, 'x 1\n'));
    await expectSameGroups();
    await expectSame({ method: 'DELETE', path: `/metrics/job${path}` });
    await expectSameGroups();
  });

  it.each(['GET', 'PATCH', 'OPTIONS', 'HEAD'])('responds to %s', async (method) => {
    await expectSame({ method, path: '/metrics/job/a' });
    if (method === 'OPTIONS') return;
    await expectSame({ method, path: '/api/v1/admin/wipe' });
    if (method !== 'GET') await expectSame({ method, path: '/api/v1/metrics' });
  });

  it.each([
    ...[
      '',
      '\n',
      '# comment\n',
      'x 1\n',
      'x 1',
      'x\n',
      'x 1 \n',
      'x 1 2\n',
      'x 1 2 3\n',
      'x 1\r\n',
      'x{} 1\n',
      'x{,} 1\n',
    ],
    ...[
      'x{a="b",} 1\n',
      'x{a="b"c="d"} 1\n',
      'x{a="b",a="c"} 1\n',
      'x{a=b} 1\n',
      'x{a="\\t"} 1\n',
      'x{__name__="y"} 1\n',
    ],
    ...[
      'x{a="\n"} 1\n',
      'x{a="\\n\\"\\\\"} 1\n',
      'x{job="b",instance="i"} 1\n',
      'x{__a="b"} 1\n',
      'x 0x1p3\n',
      'x +Inf\n',
    ],
    ...['x 1\nx 1\n', 'x{a="b"} 1\nx{a="c"} 1e-7\nx{b="a"} 12345678901234567890\n', 'x 1\n# TYPE x gauge\n', '9 1\n'],
    ...[
      '# TYPE x gauge\nx 1\n',
      '# TYPE x GAUGE\nx 1\n',
      '# TYPE x metric\n',
      '# TYPE x gauge\n# TYPE x gauge\n',
      '#TYPE x gauge\nx 1\n',
    ],
    ...[
      '# HELP x <a> & b\nx 1\n',
      '# HELP x a\n# HELP x b\n',
      '# HELP x\nx 1\n',
      '# HELP x-y a\n',
      '# HELP x \\a\n',
      '# HELP x a',
    ],
    ...[HISTOGRAM, SUMMARY, HISTOGRAM + SUMMARY, '# TYPE h histogram\nh 1\n', '# TYPE s summary\ns{quantile="a"} 1\n'],
    ...['x_count 1\n# TYPE x summary\nx_sum 1\n', '# TYPE x summary\nx_sum 1\nx_bucket 1\n', 'push_time_seconds 5\n'],
  ])('reads the text %j', async (body) => {
    await expectSame(put('/a', body));
    await expectSameGroups();
  });

  it('reads compressed bodies, and takes what it does not know as text', async () => {
    await expectSame(put('/a', gzipSync('x 1\n'), { 'content-encoding': 'gzip' }));
    await expectSame(put('/c', 'x 1\n', { 'content-encoding': 'br' }));
    await expectSame(put('/d', 'x 1\n', { 'content-type': 'application/x-www-form-urlencoded' }));
    await expectSame(put('/e', 'x 1\n', { 'content-type': 'application/vnd.google.protobuf' }));
    await expectSame(put('/f', 'x 1\n# EOF\n', { 'content-type': 'application/openmetrics-text; version=1.0.0' }));
    await expectSameGroups();
  });

  it('reads protobuf', async () => {
    const labels: WireField[] = [[1, [[1, 'a'], [2, 'ü']]]]; // prettier-ignore
    const body = protobuf(
      ['g', 1, [...labels, [2, [[1, double(1.5)]]]]],
      ['c', 0, [[3, [[1, double(2)]]]]],
      ['u', 3, [[5, [[1, double(NaN)]]]]],
      ['s', 2, [[4, [[1, 3], [2, double(4)], [3, [[1, double(0.5)], [2, double(1)]]]]]]], // prettier-ignore
      ['h', 4, [[7, [[1, 3], [2, double(4)], [3, [[1, 2], [2, double(0.5)]]]]]]], // prettier-ignore
      ['g', 1, [[2, [[1, double(9)]]]]],
    );
    await expectSame(put('/a', body, { 'content-type': PROTOBUF }));
    await expectSameGroups();
    await expectSame(put('/a', protobuf(['g', 1, [[2, []], [6, 5]]]), { 'content-type': PROTOBUF })); // prettier-ignore
    await expectSameGroups();
  });

  it('does the same with random requests', async () => {
    const random = seededRandom('push requests');
    for (let run = 0; run < randomRuns(200); run++) {
      const requests = Array.from({ length: random.integer(2, 12) }, () => randomRequest(random));
      for (const [at, request] of requests.entries()) {
        await expectSame(request);
        await expectSameGroups(
          requests
            .slice(0, at + 1)
            .map(show)
            .join('\n'),
        );
      }
      for (const path of ['/a', '/a/b/1', '/b']) await expectSame({ method: 'DELETE', path: `/metrics/job${path}` });
    }
  });
});

const METRICS = [
  ...[
    'x 1\n',
    'x 2\n',
    'x{c="1"} 3\n',
    '# TYPE x counter\nx 4\n',
    'x{c="1"} 5\nx{c="2"} 6\n',
    'y{b="1"} 7\n',
    'x_sum 8\n',
  ],
  ...[
    '# TYPE x summary\nx_sum 1\n',
    '# TYPE x histogram\nx_count 2\n',
    'y 1\ny 2\n',
    'y 1 1\n',
    'y',
    'z 1\n',
    'x_bucket 1\n',
  ],
];

function randomRequest(random: Random): RawRequest {
  const path = `/metrics/job${random.pick(['/a', '/a', '/a/b/1', '/b'])}`;
  const method = random.pick(['PUT', 'PUT', 'POST', 'POST', 'DELETE']);
  if (method === 'DELETE') return { method, path };
  const parts = new Set(Array.from({ length: random.integer(0, 3) }, () => random.pick(METRICS)));
  return { method, path, body: [...parts].join('') };
}

/** `docs/reference/compatibility.md` describes them. */
describe('push API, unlike Pushgateway 1.5.1,', () => {
  const statuses = async (...requests: RawRequest[]): Promise<[theirs: number[], ours: number[]]> => {
    const responses: [RawResponse, RawResponse][] = [];
    for (const request of requests) responses.push(await ask(request));
    return [responses.map(([theirs]) => theirs.status), responses.map(([, ours]) => ours.status)];
  };

  it('takes empty values in the middle of a path', async () => {
    expect(await statuses(put('/a/b//c/d'))).toEqual([[301], [200]]);
  });

  it('takes labels without value as no labels', async () => {
    expect(await statuses(put('/a'), put('/a/instance@base64/='))).toEqual([[200, 400], [200, 200]]); // prettier-ignore
  });

  it('knows no metrics of its own that pushes could contradict', async () => {
    expect(await statuses(put('/a', 'go_goroutines 1\n'))).toEqual([[400], [200]]);
  });

  it('rejects invalid names in protobuf', async () => {
    const body = protobuf(['x.y', 1, [[2, []]]]);
    expect(await statuses(put('/a', body, { 'content-type': PROTOBUF }))).toEqual([[200], [400]]);
  });

  it('reads what later versions of Pushgateway read', async () => {
    const bodies = ['{"x",a="b"} 1\n', '# HELP x \\"a\\"\nx 1\n', '# TYPE x gaugehistogram\nx_count 1\n'];
    const requests = [
      ...bodies.map((body) => put('/a', body)),
      put('/a', gzipSync(''), { 'content-encoding': 'GZip' }),
    ];
    expect(await statuses(...requests)).toEqual([Array(4).fill(400), Array(4).fill(200)]);
  });
});
