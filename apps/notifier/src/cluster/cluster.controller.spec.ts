import { SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { describe, expect, it } from 'vitest';
import { clusterJson } from './cluster.controller';

const registry = new SingleInstanceRegistry({ name: 'a', address: 'a:9093', details: { config: '1' } });
const instances = [{ name: 'a', address: 'a:9093', config: '1' }];

describe('clusterJson', () => {
  it('has no instances while the notifier starts', () => {
    expect(clusterJson(null, null, null)).toEqual({ self: null, instances: [], mode: 'standalone' });
  });

  it('is standalone without Redis', () => {
    expect(clusterJson(registry, null, null)).toEqual({ self: 'a', instances, mode: 'standalone' });
  });

  it('has the shared state with Redis', () => {
    const state = {
      phase: 'outage',
      sinceMs: 1_000,
      isAvailable: false,
      reachedAtMs: 0,
      epoch: 'e',
      replicaLag: 2,
    } as const;
    expect(clusterJson(registry, state, { depth: 3, oldestAgeMs: 1_500, failed: 1 })).toEqual({
      self: 'a',
      instances,
      mode: 'outage',
      since: '1970-01-01T00:00:01.000Z',
      stateAvailable: false,
      stateReachedAt: '1970-01-01T00:00:00.000Z',
      epoch: 'e',
      replicaLag: 2,
      queue: { depth: 3, oldestJobAgeSeconds: 1.5, failedJobs: 1 },
    });
  });
});
