import { describe, expect, it } from 'vitest';
import { describeLastPush, findLatePush } from './pushes';

describe('findLatePush', () => {
  const pushes = [
    { labels: { job: 'backup', instance: 'db1' }, lateAtMs: null },
    { labels: { job: 'backup' }, lateAtMs: 1 },
    { labels: { job: 'backup', instance: 'db2' }, lateAtMs: 2 },
  ];

  it.each([
    [{ job: 'backup', instance: 'db1' }, undefined],
    [{ job: 'backup', instance: 'db2', severity: 'page' }, 2],
    [{ job: 'backup', disk: 'a' }, 1],
    [{ job: 'other', instance: 'db2' }, undefined],
  ])('finds the group of %o', (labels, atMs) => expect(findLatePush(labels, pushes)?.lateAtMs).toBe(atMs));
});

describe('describeLastPush', () => {
  it.each([
    [119, '119 minutes'],
    [26 * 60, '26 hours'],
    [80 * 60, '3 days'],
  ])('after %i minutes', (minutes, age) => {
    expect(describeLastPush({ labels: {}, lateAtMs: 0 }, minutes * 60_000)).toBe(`last pushed ${age} ago`);
  });
});
