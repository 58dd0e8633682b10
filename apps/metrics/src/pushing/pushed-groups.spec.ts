import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { pause, SLICE_MS } from '@tocsin/common/time/slices';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DiskPushedGroupStore } from './disk-pushed-group.store';
import { decodePushedGroup } from './pushed-group-codec';
import type { PushedGroupStore } from './pushed-group.store';
import { PushInstance } from './testing/push-instance';

/** A store whose writes wait until `write` is replaced or `release` is called. */
class SlowStore extends DiskPushedGroupStore {
  release = (): void => {};
  private readonly released = new Promise<void>((resolve) => (this.release = resolve));

  override async write(...args: Parameters<PushedGroupStore['write']>): ReturnType<PushedGroupStore['write']> {
    await this.released;
    return super.write(...args);
  }
}

describe('PushedGroupsService', () => {
  it('lets other work run while it checks a push', async () => {
    const push = new PushInstance();
    let nowMs = 0;
    // Each step seems to take as long as a slice.
    const now = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += SLICE_MS));
    onTestFinished(() => now.mockRestore());
    const metrics = Array.from({ length: 50 }, (_, at) => ({ labels: { n: `${at % 49}` }, value: 1 }));
    const families = new Map([['x', { name: 'x', type: 'GAUGE' as const, help: '', metrics }]]);
    const pushing = push.service.push({ labels: { job: 'a' }, families, replace: true });
    let turns = 0;
    while ((await Promise.race([pushing, pause()])) === undefined) turns++;
    // It is rejected for its last series, so only the checks have read them.
    expect(await pushing).toMatchObject({ kind: 'inconsistent' });
    expect(turns).toBeGreaterThan(3 * metrics.length);
  });

  it('writes values when they arrive and at every interval, and a stale marker when they go', async () => {
    const clock = new FakeClock(0);
    const push = new PushInstance({ clock });
    await push.service.start();
    await clock.advance(1_000);
    await push.ask('PUT /metrics/job/a', 'x 1\ny 2\n');
    await clock.advance(19_000);
    await push.ask('PUT /metrics/job/a', 'x 3\n');
    await clock.advance(11_000);
    await push.ask('DELETE /metrics/job/a');
    await clock.advance(30_000);
    expect(push.samples('x')).toEqual(['{job="a"} 1@1 1@15 3@20 3@30 stale@31']);
    expect(push.samples('y')).toEqual(['{job="a"} 2@1 2@15 stale@20']);
    expect(push.samples('push_time_seconds')).toEqual(['{job="a"} 1@1 1@15 20@20 20@30 stale@31']);
    await push.service.stop();
  });

  it('removes groups that were not pushed within their retention', async () => {
    const clock = new FakeClock(1_000);
    const push = new PushInstance({ clock, retentionMs: 40_000 });
    await push.service.start();
    for (const path of ['usual', 'again', 'short/tocsin_retention/2s', 'forever/tocsin_retention/0'])
      await push.ask(`PUT /metrics/job/${path}`, 'x 1\n');
    await clock.advance(35_000);
    await push.ask('PUT /metrics/job/again', 'x 2\n');
    expect(await push.ask('PUT /metrics/job/usual', 'x 2\nx 2\n')).toMatch(/^400/);
    await clock.advance(60_000);
    expect(push.samples('x').map((text) => text.split(' ').at(-1))).toEqual([
      'stale@41',
      'stale@76',
      'stale@3',
      '1@91',
    ]);
    expect(push.service.size).toBe(1);
    expect(await push.ask('PUT /metrics/job/a/tocsin_retention/soon')).toMatch(/^400 .*write a time such as/);
    await push.service.stop();
  });

  it('removes a group whose retention has passed during a restart, unless another instance got a push', async () => {
    const clock = new FakeClock(1_000);
    const store = new DiskPushedGroupStore(new MemoryStore());
    const other = new PushInstance({ clock, store });
    for (const job of ['old', 'alive']) await other.ask(`PUT /metrics/job/${job}`, 'x 1\n');
    await clock.advance(60_000);
    const push = new PushInstance({ clock, store, retentionMs: 40_000 });
    await push.service.start();
    await other.ask('PUT /metrics/job/alive', 'x 2\n');
    await clock.advance(1);
    expect(await push.page()).toEqual(['x{instance="",job="alive"} 2']);
    expect((await store.read(null)).groups).toHaveLength(1);
    await push.service.stop();
  });

  it('writes changes within a millisecond one after the other', async () => {
    const push = new PushInstance({ clock: new FakeClock(1_000) });
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    await push.ask('DELETE /metrics/job/a');
    expect(push.samples('x')).toEqual(['{job="a"} 1@1 stale@1.001']);
  });

  it('writes histograms and summaries as Prometheus names their series', async () => {
    const push = new PushInstance();
    const body = `# TYPE h histogram
h_bucket{le="1"} 2
h_sum 4
h_count 3
# TYPE s summary
s{quantile="0.50"} 5
s_sum 6
s_count 7
`;
    await push.ask('PUT /metrics/job/a/instance/i', body);
    const labels = 'instance="i", job="a"';
    expect(push.samples('h_bucket')).toEqual([`{${labels}, le="1.0"} 2@0`, `{${labels}, le="+Inf"} 3@0`]);
    expect(push.samples('h_sum')).toEqual([`{${labels}} 4@0`]);
    expect(push.samples('h_count')).toEqual([`{${labels}} 3@0`]);
    expect(push.samples('s')).toEqual([`{${labels}, quantile="0.5"} 5@0`]);
    expect(push.samples('s_count')).toEqual([`{${labels}} 7@0`]);
    await push.ask('PUT /metrics/job/a/instance/i', body.replace('le="1"', 'le="2"'));
    expect(push.samples('h_bucket')).toEqual([
      `{${labels}, le="1.0"} 2@0 stale@0.001`,
      `{${labels}, le="+Inf"} 3@0`,
      `{${labels}, le="2.0"} 2@0`,
    ]);
  });

  it('takes metrics that differ only in a label without value as one series', async () => {
    const push = new PushInstance();
    expect(await push.ask('PUT /metrics/job/a', 'x 1\nx{b=""} 2\n')).toBe('200');
    expect(push.samples('x')).toEqual(['{job="a"} 1@0']);
  });

  it('keeps everything that was accepted over a restart', async () => {
    const disk = new MemoryStore();
    const first = new PushInstance({ store: new DiskPushedGroupStore(disk) });
    const body = `# HELP h about h
# TYPE h histogram
h_bucket{le="0.5"} 1
h_bucket{le="+Inf"} 3
h_sum NaN
h_count 3
x{__proto="b"} 1
`.replace('__proto', 'proto');
    await first.ask('PUT /metrics/job/a', body);
    await first.ask('PUT /metrics/job/a', 'x 1 1\n');
    await first.ask('PUT /metrics/job/removed', 'x 1\n');
    await first.ask('DELETE /metrics/job/removed');
    const clock = new FakeClock(60_000);
    const second = new PushInstance({ store: new DiskPushedGroupStore(disk), clock });
    await second.service.start();
    expect(await second.ask('GET /api/v1/metrics')).toBe(await first.ask('GET /api/v1/metrics'));
    expect(second.samples('x')).toEqual(['{job="a", proto="b"} 1@60']);
    await second.service.stop();
  });

  it('responds only when a push is stored', async () => {
    const store = new SlowStore(new MemoryStore());
    const push = new PushInstance({ store });
    let answer = '';
    const asked = push.ask('PUT /metrics/job/a', 'x 1\n').then((text) => (answer = text));
    await new Promise((resolve) => setImmediate(resolve));
    expect([answer, ...push.samples('x')]).toEqual(['', '{job="a"} ']);
    store.release();
    expect(await asked).toBe('200');
    expect((await store.read(null)).groups).toHaveLength(1);
  });

  it('changes a group in the order of the requests, and others meanwhile', async () => {
    const store = new SlowStore(new MemoryStore());
    const push = new PushInstance({ store });
    const bodies = ['x 1\n', 'y 2\n', 'x 3\n', 'z 4\n'];
    const answers = bodies.map((body) => push.ask('POST /metrics/job/a', body));
    store.release();
    expect(await Promise.all(answers)).toEqual(['200', '200', '200', '200']);
    const labels = '{instance="",job="a"}';
    expect(await push.page()).toEqual([`x${labels} 3`, `y${labels} 2`, `z${labels} 4`]);
  });

  it('asks the client to repeat a push that could not be stored', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    const push = new PushInstance({ store });
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    const { write } = store;
    store.write = () => Promise.reject(new Error('Redis is gone'));
    const answer = await push.request('PUT /metrics/job/a', 'x 2\n');
    expect(answer).toMatchObject({ status: 503, headers: { 'retry-after': '5' } });
    expect(answer.body).toBe('the change may be lost, repeat it: Redis is gone\n');
    expect(await push.page()).toEqual(['x{instance="",job="a"} 1']);
    store.write = write;
    expect(await push.ask('PUT /metrics/job/a', 'x 2\n')).toBe('200');
  });

  it('uses a push while Redis is unavailable, and stores it afterwards', async () => {
    const clock = new FakeClock(0);
    const store = Object.assign(new DiskPushedGroupStore(new MemoryStore()), { isShared: true });
    const push = new PushInstance({ store, clock });
    await push.service.start();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    const { write } = store;
    store.write = () => Promise.reject(new Error('Redis is gone'));
    await clock.advance(1_000);
    expect(await push.request('PUT /metrics/job/a', 'x 2\n')).toMatchObject({ status: 503 });
    await clock.advance(3_000);
    expect(push.samples('x')).toEqual(['{job="a"} 1@0 2@1']);
    store.write = write;
    await clock.advance(1_000);
    const other = new PushInstance({ store });
    await other.service.start();
    expect(await other.page()).toEqual(['x{instance="",job="a"} 2']);
  });

  it('takes new values while the series store is full, and adds new series of the same push when there is room', async () => {
    const clock = new FakeClock(0);
    const sink = new MemorySink(3);
    const push = new PushInstance({ clock, sink });
    await push.service.start();
    expect(await push.ask('PUT /metrics/job/a', 'x 1\n')).toBe('200');
    await clock.advance(1_000);
    expect(await push.ask('PUT /metrics/job/a', 'x 2\ny 3\n')).toMatch(/^429 new series .*--metrics.max-series/);
    expect([push.samples('x'), push.samples('y')]).toEqual([['{job="a"} 1@0 2@1'], ['{job="a"} ']]);
    sink.maxSeries++;
    await clock.advance(14_000);
    expect([push.samples('x'), push.samples('y')]).toEqual([['{job="a"} 1@0 2@1 2@15'], ['{job="a"} 3@15']]);
    await push.service.stop();
  });

  it('does not store a new group if the series store has no room for any of its series', async () => {
    const push = new PushInstance({ sink: new MemorySink(3) });
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    expect(await push.ask('PUT /metrics/job/b', 'x 1\n')).toMatch(/^429 /);
    expect(await push.page()).toEqual(['x{instance="",job="a"} 1']);
  });

  it('writes as many series of a group from another instance as there is room for', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    await new PushInstance({ store }).ask('PUT /metrics/job/a', 'x 1\ny 1\n');
    const full = new PushInstance({ store, sink: new MemorySink(3) });
    await full.service.start();
    expect([full.samples('x'), full.samples('y')]).toEqual([['{job="a"} 1@0'], ['{job="a"} ']]);
    await full.service.stop();
  });

  it('skips and counts a stored group that cannot be read, until the next push replaces it', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    const other = new PushInstance({ store });
    await other.ask('PUT /metrics/job/a', 'x 1\n');
    const [group] = (await store.read(null)).groups;
    await store.write(group!.id, group!.revision, '{"v":1}');
    const push = new PushInstance({ store });
    await push.service.start();
    expect(push.service.unreadableCount).toBe(1);
    expect(await push.page()).toEqual([]);
    expect(await push.ask('POST /metrics/job/a', 'y 1\n')).toBe('200');
    expect(await push.page()).toEqual(['y{instance="",job="a"} 1']);
    await push.service.stop();
  });

  it.each(['1x', 'x'])('replaces a stored group with the corrupt revision %s', async (revision) => {
    const disk = new MemoryStore();
    await new PushInstance({ store: new DiskPushedGroupStore(disk) }).ask('PUT /metrics/job/a', 'x 1\n');
    const table = disk.textTable('pushed-groups');
    for (const { key, value } of table.entries()) table.put(key, value.replace('1', revision));
    const push = new PushInstance({ store: new DiskPushedGroupStore(disk, decodePushedGroup) });
    await push.service.start();
    expect(push.service.unreadableCount).toBe(1);
    for (const value of [2, 3]) expect(await push.ask('PUT /metrics/job/a', `x ${value}\n`)).toBe('200');
    expect(await push.page()).toEqual(['x{instance="",job="a"} 3']);
    await push.service.stop();
  });

  it('asks the client to repeat a push if other instances change the group all the time', async () => {
    const store = new DiskPushedGroupStore(new MemoryStore());
    const push = new PushInstance({ store });
    const write = store.write.bind(store);
    let attempts = 0;
    store.write = async (...args) => (++attempts < 1_000 ? { kind: 'outdated', stored: null } : write(...args));
    const answer = await push.ask('PUT /metrics/job/a', 'x 1\n');
    expect(answer).toBe('503 the change may be lost, repeat it: other instances changed the group 100 times in a row');
  });

  it('counts groups that the store has left out', async () => {
    const disk = new MemoryStore();
    disk.textTable('pushed-groups').put('damaged', '1 {');
    const push = new PushInstance({ store: new DiskPushedGroupStore(disk, decodePushedGroup) });
    await push.service.start();
    expect(await push.registry.metrics()).toContain('tocsin_pushed_groups_unreadable 1');
    await push.service.stop();
  });

  it('finds its series again after the series store has removed them', async () => {
    const clock = new FakeClock(0);
    const sink = new MemorySink();
    const push = new PushInstance({ clock, sink });
    await push.service.start();
    await push.ask('PUT /metrics/job/a', 'x 1\n');
    const created: unknown[] = [];
    const { getOrCreateSeries: seriesOf } = sink;
    sink.has = () => false;
    sink.getOrCreateSeries = (labels) => {
      created.push(labels['__name__']);
      return seriesOf.call(sink, labels);
    };
    await clock.advance(15_000);
    expect(created).toEqual(['push_time_seconds', 'push_failure_time_seconds', 'x']);
    await push.service.stop();
  });

  it('passes on what TYPE and HELP say', async () => {
    const push = new PushInstance();
    await push.ask('PUT /metrics/job/a', '# TYPE x counter\n# HELP x about x\nx 1\ny 1\n');
    expect([...push.metadata.entries]).toEqual([
      ['x', [{ type: 'counter', help: 'about x', unit: '' }]],
      ['y', [{ type: 'unknown', help: '', unit: '' }]],
    ]);
  });
});
