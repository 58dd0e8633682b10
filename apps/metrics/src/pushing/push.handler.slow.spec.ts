import { describe, expect, it } from 'vitest';
import { gzipSync } from 'node:zlib';
import { wireFile } from '@tocsin/common/protobuf/testing/wire-bytes';
import { snappyFrames } from '../formats/testing/snappy-frames';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { PushInstance } from './testing/push-instance';

const INCONSISTENT = '400 pushed metrics are invalid or inconsistent with existing metrics: ';

describe('PushHandler', () => {
  it('replaces a group with PUT, and families with the same names with POST', async () => {
    const push = new PushInstance();
    expect(await push.ask('PUT /metrics/job/a', 'x 1\nx{b="c"} 2\ny 3\n')).toBe('200');
    expect(await push.ask('PUT /metrics/job/b', 'x 4\n')).toBe('200');
    expect(await push.ask('POST /metrics/job/a', 'x 5\nz 6\n')).toBe('200');
    const x = ['x{instance="",job="a"} 5', 'x{instance="",job="b"} 4'];
    expect(await push.page()).toEqual([...x, 'y{instance="",job="a"} 3', 'z{instance="",job="a"} 6']);
    expect(await push.ask('PUT /metrics/job/a', 'y 7\n')).toBe('200');
    expect(await push.page()).toEqual(['x{instance="",job="b"} 4', 'y{instance="",job="a"} 7']);
    expect(await push.ask('PUT /metrics/job/a')).toBe('200');
    expect(await push.page()).toEqual(['x{instance="",job="b"} 4']);
  });

  it.each([
    ['a long label', 'a', `x{b="${'é'.repeat(8_193)}"} 1\n`, /^400 .*label "b" of "x" has more than 16384 bytes/],
    ['a long label in the path', `a/b/${'c'.repeat(20_000)}`, 'x 1\n', /^400 .*label_value_length_limit/],
    ['many labels', 'a', `x{${Array.from({ length: 1_000 }, (_, at) => `l${at}="1"`)}} 1\n`, /more than 1000 labels/],
    ['many series', 'a', 'x 1\n'.repeat(200_001), /^413 a group can have at most 200000 series/],
    ['a path that makes all series long', `a/b/${'c'.repeat(16_000)}`, 'x 1\n'.repeat(3_000), /several groups/],
  ])('rejects %s, and keeps nothing of it', async (_, path, body, answer) => {
    const push = new PushInstance();
    expect(await push.ask(`PUT /metrics/job/${path}`, body)).toMatch(answer);
    expect(push.service.groups).toEqual([]);
  });

  it('removes exactly one group with DELETE, whether it exists or not', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    await push.ask('PUT /metrics/job/a/instance/b', 'x 2\n');
    expect(await push.ask('DELETE /metrics/job/a')).toBe('202');
    expect(await push.ask('DELETE /metrics/job/a')).toBe('202');
    expect(await push.page()).toEqual(['x{instance="b",job="a"} 2']);
  });

  it('takes labels in any order, and lets those of the path replace those of the body', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a/b/1/c/2', 'x{b="own",job="own",instance="i"} 1\n');
    await push.ask('PUT /metrics/job/a/c/2/b/1', 'x{b="own",job="own",instance="i"} 2\n');
    expect(await push.page()).toEqual(['x{b="1",c="2",instance="i",job="a"} 2']);
  });

  it('takes an empty value in the path as no label', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    await push.ask('PUT /metrics/job/a/instance@base64/=', 'x{instance="own"} 2\n');
    expect(await push.page()).toEqual(['x{instance="",job="a"} 2']);
  });

  it.each([
    ['gzip', gzipSync('x 1\n')],
    ['GZIP', gzipSync('x 1\n')],
    ['snappy', snappyFrames(Buffer.from('x 1\n'))],
    ['identity', Buffer.from('x 1\n')],
  ])('reads a body in %s', async (encoding, body) => {
    const push = new PushInstance();
    expect(await push.ask('PUT /metrics/job/a', body, { 'content-encoding': encoding })).toBe('200');
    expect(await push.page()).toEqual(['x{instance="",job="a"} 1']);
  });

  it.each([
    'application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited',
    'Application/vnd.google.protobuf;encoding="delimited";Proto=io.prometheus.client.MetricFamily',
  ])('reads protobuf if the type is %s', async (type) => {
    const push = new PushInstance();
    const body = wireFile([[[1, 'x'], [3, 1], [4, [[2, [[1, { double: 1 }]]]]]]]); // prettier-ignore
    expect(await push.ask('PUT /metrics/job/a', body, { 'content-type': type })).toBe('200');
    expect(await push.page()).toEqual(['x{instance="",job="a"} 1']);
  });

  it.each<[string, string, string, Record<string, string>?]>([
    ['PUT /metrics/job/a/b', '', '400 odd number of components in label string "/b"'],
    ['PUT /metrics/job/a', 'x 1', '400 text format parsing error in line 1: unexpected end of input stream'],
    [
      'PUT /metrics/job/a',
      'x 1\n',
      '400 the body is not valid gzip: incorrect header check',
      { 'content-encoding': 'gzip' },
    ],
    [
      'PUT /metrics/job/a',
      'x 1\n',
      '400 the body is not a valid snappy stream (framing format)',
      { 'content-encoding': 'snappy' },
    ],
    ['PUT /metrics/job/a', 'x 1 5\n', `${INCONSISTENT}pushed metrics must not have timestamps`],
    ['PUT /metrics/job/a', 'x 1\nx 2\n', `${INCONSISTENT}x{instance="", job="a"} was pushed twice`],
    ['PUT /metrics/job/a', 'x{job="b"} 1\nx{job="c"} 2\n', `${INCONSISTENT}x{instance="", job="a"} was pushed twice`],
    ['PUT /metrics/job/a', 'x{__b="c"} 1\n', `${INCONSISTENT}"x" must not have the label "__b"`],
    [
      'PUT /metrics/job/a/quantile/b',
      '# TYPE x summary\nx_sum 1\n',
      `${INCONSISTENT}"x" must not have the label "quantile"`,
    ],
    ['GET /metrics/job/a', '', '405 Method Not Allowed'],
    ['POST /api/v1/metrics', '', '405 Method Not Allowed'],
    ['GET /metrics/job', '', '404 404 page not found'],
    ['POST /metrics/job/', '', '307'],
    ['OPTIONS /metrics/job/a', '', '200'],
    ['GET /-/healthy', '', '200 OK'],
    ['HEAD /-/healthy', '', '200 OK'],
    [
      'GET /api/v1/status',
      '',
      '200 {"status":"success","data":{"build_information":{"version":"1"},"flags":{},"start_time":"1970-01-01T00:00:00.000Z"}}',
    ],
  ])('%s with %j: %s', async (line, body, answer, headers) => {
    expect(await new PushInstance().ask(line, body, headers)).toBe(answer);
  });

  it.each([
    ['a', 'x 10 \n', 'Remove the blank'],
    ['a', 'x 1', '--data-binary'],
    ['a', 'x 1\r\n', 'Windows'],
    ['a', '# TYPE x gauge\r\nx 1\r\n', 'Windows'],
    ['a', 'x 1\\ny 2\n', 'printf'],
    ['a', 'x 1 1700000000\n', 'always current'],
    ['a', 'x \n', 'Is a variable empty?'],
    ['a', 'x 1,5\n', 'decimal point'],
    ['a', 'x 5%\n', 'without quotes or unit'],
    ['a', 'my-metric 1\n', 'replace other characters'],
    ['a', 'x{a=b} 1\n', 'double quotes'],
    ['a', 'x{a-b="c"} 1\n', 'Names consist of'],
    ['a', 'x{a="C:\\temp"} 1\n', 'write \\\\ for \\'],
    ['a', '\ufeffx 1\n', 'without BOM'],
    ['a', '{"x": 1}\n', 'not JSON'],
    ['a', 'x 1\n# TYPE x gauge\n', 'before its first sample'],
    ['a', '# TYPE x number\n', 'Write counter, gauge'],
    ['a', 'x 1\nx 2\n', 'each series once'],
    ['a/branch/feature%2F17', '', 'base64'],
    ['a/branch/feature/my-login/x', '', 'base64'],
    ['a/b@base64/Y+', '', 'base64url'],
    ['a', '# TYPE old counter\nold 1\n', 'DELETE /metrics/job/b/branch@base64/YS9i'],
  ])('says what to do instead of pushing to %s the text %j', async (path, body, advice) => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/b/branch@base64/YS9i', 'old 1\n');
    const answer = await push.request(`PUT /metrics/job/${path}`, body);
    expect(`${answer.body}`.split('\n')).toEqual([expect.any(String), expect.stringContaining(advice), '']);
  });

  it('limits the size of bodies without compression', async () => {
    const answer = await new PushInstance().ask('PUT /metrics/job/a', gzipSync(Buffer.alloc(33 * 1024 * 1024)), {
      'content-encoding': 'gzip',
    });
    expect(answer).toBe('413 the body has more than 33554432 bytes');
  });

  it('says which methods are allowed, and where the path is', async () => {
    const push = new PushInstance();
    expect((await push.request('PATCH /metrics/job/a')).headers).toMatchObject({ allow: 'DELETE, OPTIONS, POST, PUT' });
    expect((await push.request('POST /metrics/job/')).headers).toEqual({ location: '/metrics/job' });
  });

  describe('rejects metrics that contradict other groups', () => {
    it.each([
      ['x 1\n', '# TYPE x counter\nx 1\n', '"x" is of type COUNTER, but of type UNTYPED in another group'],
      ['x_count 1\n', '# TYPE x summary\nx_sum 1\n', '"x" has a part with the name of the metric "x_count"'],
      ['# TYPE x histogram\nx_sum 1\n', 'x_bucket 1\n', '"x_bucket" is a part of the summary or histogram "x"'],
      ['x{b="c"} 1\n', 'x{b="c"} 1\n', null],
      ['# TYPE x summary\nx_sum 1\n', 'x_bucket 1\n', null],
      ['# HELP x one\nx 1\n', '# HELP x two\nx 1\n', null],
    ])('%j and %j', async (theirs, ours, reason) => {
      const push = new PushInstance();
      expect(await push.ask('PUT /metrics/job/a', theirs)).toBe('200');
      expect(await push.ask('PUT /metrics/job/b', ours)).toBe(reason === null ? '200' : INCONSISTENT + reason);
      await push.ask('DELETE /metrics/job/a');
      expect(await push.ask('PUT /metrics/job/b', ours)).toBe('200');
    });

    it('a series that another group has', async () => {
      const push = new PushInstance();
      await push.ask('PUT /metrics/job/a', 'x{instance="i"} 1\n');
      const reason = 'x{instance="i", job="a"} is already in the group {job="a"}';
      expect(await push.ask('PUT /metrics/job/a/instance/i', 'x 1\n')).toBe(INCONSISTENT + reason);
    });

    it('but lets a group change the type of its own metrics', async () => {
      const push = new PushInstance();
      await push.ask('PUT /metrics/job/a', 'x 1\n');
      expect(await push.ask('POST /metrics/job/a', '# TYPE x summary\nx_sum 1\n')).toBe('200');
      expect(await push.ask('POST /metrics/job/a', 'x_sum 1\n')).toContain(
        '"x" has a part with the name of the metric "x_sum"',
      );
      expect(await push.ask('PUT /metrics/job/a', 'x_sum 1\n')).toBe('200');
    });
  });

  it('returns all groups with the time of their last push and their last rejected one', async () => {
    const clock = new FakeClock(1_000);
    const push = new PushInstance({ clock });
    const body = `# HELP h <all>
# TYPE h histogram
h_bucket{le="0.5"} 1
h_sum 2000000
h_count 3
# TYPE s summary
s{quantile="0.9"} 2.5
push_time_seconds 7
`;
    await push.ask('PUT /metrics/job/a/b/c', body);
    await clock.advance(1_000);
    await push.ask('PUT /metrics/job/a/b/c', 'y 1\ny 1\n');
    const labels = { b: 'c', instance: '', job: 'a' };
    const time = { time_stamp: '1970-01-01T00:00:01.000Z' };
    const help = 'Last Unix time when changing this group in the Pushgateway';
    const answer = await push.request('GET /api/v1/metrics');
    expect(answer.headers).toMatchObject({ 'access-control-allow-origin': '*', 'content-type': 'application/json' });
    expect(answer.body).toContain('\\u003call\\u003e');
    expect(JSON.parse(String(answer.body))).toEqual({
      status: 'success',
      data: [
        {
          labels: { job: 'a', b: 'c' },
          last_push_successful: false,
          push_time_seconds: { ...time, type: 'GAUGE', help: `${help} succeeded.`, metrics: [{ labels, value: '1' }] },
          push_failure_time_seconds: {
            time_stamp: '1970-01-01T00:00:02.000Z',
            type: 'GAUGE',
            help: `${help} failed.`,
            metrics: [{ labels, value: '2' }],
          },
          h: {
            ...time,
            type: 'HISTOGRAM',
            help: '<all>',
            metrics: [{ labels, buckets: { '0.5': '1' }, count: '3', sum: '2e+06' }],
          },
          s: { ...time, type: 'SUMMARY', metrics: [{ labels, quantiles: { '0.9': '2.5' }, count: '0', sum: '0' }] },
        },
      ],
    });
  });

  it('creates a group for a rejected push', async () => {
    const push = new PushInstance({ clock: new FakeClock(5_000) });
    await push.ask('PUT /metrics/job/a', 'x 1 1\n');
    const page = await push.ask('GET /metrics');
    expect(page).toMatch(/^push_time_seconds\{instance="",job="a"\} 0$/m);
    expect(page).toContain('\npush_failure_time_seconds{instance="",job="a"} 5\n');
    expect(page).not.toContain('x{');
  });

  it('removes all groups if that is allowed', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    await push.ask('PUT /metrics/job/b', 'x 1\n');
    expect(await push.ask('PUT /api/v1/admin/wipe')).toBe('202');
    expect(await push.ask('GET /api/v1/metrics')).toBe('200 {"status":"success","data":[]}');
    expect(await new PushInstance({ isWipeAllowed: false }).ask('PUT /api/v1/admin/wipe')).toBe(
      '404 needs --metrics.enable-admin-api',
    );
  });

  it('writes a response that it can read itself', async () => {
    const push = new PushInstance();
    const body = `# HELP h two \\\\\\n lines
# TYPE h histogram
h_bucket{a="\\" \\\\ \\n",instance="",job="a",le="0.5"} 1
h_bucket{a="\\" \\\\ \\n",instance="",job="a",le="+Inf"} 3
h_sum{a="\\" \\\\ \\n",instance="",job="a"} NaN
h_count{a="\\" \\\\ \\n",instance="",job="a"} 3
`;
    await push.ask('PUT /metrics/job/a', body);
    expect(await push.ask('GET /metrics')).toContain(body.split('\n').slice(0, 6).join('\n'));
  });

  it('counts pushes by their result', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    await push.ask('PUT /metrics/job/a', 'x 1');
    await push.ask('PUT /metrics/job/a', 'x 1 1\n');
    const text = await push.registry.metrics();
    expect(text).toContain('tocsin_pushes_total{result="accepted"} 1');
    expect(text).toContain('tocsin_pushes_total{result="invalid"} 1');
    expect(text).toContain('tocsin_pushes_total{result="inconsistent"} 1');
    expect(text).toContain('tocsin_pushed_groups 1');
  });
});
