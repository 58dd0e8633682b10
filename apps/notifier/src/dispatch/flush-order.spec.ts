import { describe, expect, it } from 'vitest';
import { compareFlushOrder, sortInFlushOrder } from './flush-order';

describe('compareFlushOrder', () => {
  it.each([
    ['alerts in the order of `job`', { job: 'a', instance: '9' }, { job: 'b', instance: '1' }],
    [
      'alerts with the same `job` in the order of `instance`',
      { job: 'a', instance: '1', z: '9' },
      { job: 'a', instance: '2' },
    ],
    ['alerts without `job` last', { job: 'z' }, { alertname: 'a' }],
    ['alerts without `instance` last', { job: 'a', instance: 'z', x: '1' }, { job: 'a' }],
    ['an empty `job` first', { job: '' }, { job: 'a' }],
    ['alerts without `job` in the order of `instance`', { instance: 'a', x: '1' }, { instance: 'b' }],
    ['alerts with fewer labels first', { job: 'a' }, { job: 'a', x: '1' }],
    ['other alerts in the order of label values', { alertname: 'a' }, { alertname: 'b' }],
    ['values in the order of bytes, not of UTF-16 units', { job: '\uffee' }, { job: '😀' }],
  ])('puts %s', (_, first, second) => {
    expect(compareFlushOrder({ labels: first }, { labels: second })).toBeLessThan(0);
    expect(compareFlushOrder({ labels: second }, { labels: first })).toBeGreaterThan(0);
    expect(compareFlushOrder({ labels: first }, { labels: { ...first } })).toBe(0);
  });
});

describe('sortInFlushOrder', () => {
  it("reads each alert's labels only once", () => {
    let reads = 0;
    const pods = Array.from({ length: 100 }, (_, n) => `pod-${(n * 37) % 100}`);
    const alerts = pods.map((pod) => ({
      labels: {
        get pod() {
          reads++;
          return pod;
        },
      },
    }));
    const sorted = sortInFlushOrder(alerts);
    expect(reads).toBe(100);
    expect(sorted.map(({ labels }) => labels.pod)).toEqual(pods.toSorted());
  });
});
