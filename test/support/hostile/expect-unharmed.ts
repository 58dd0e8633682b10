import { expect } from 'vitest';
import { type AttackReport } from './attack';

const MAX_MEMORY_MIB = 1_024;

/**
 * Checks that an attack reached everything and harmed nothing, and prints what it did. Every health check must get a
 * response. The delays are only printed, because they depend on the machine's load.
 */
export function expectUnharmed(report: AttackReport): void {
  const { requests, hostileResponses, tracked, lost, health, peakMib, responded, expected, defects } = report;
  const delays = health.worstMs.join(', ');
  console.log(
    `${requests} hostile requests, ${hostileResponses} hostile responses, ${tracked} alerts; memory ${peakMib} MiB; longest delays ${delays} ms`,
  );
  expect(expected.filter((route) => !responded.has(route))).toEqual([]);
  expect(hostileResponses).toBeGreaterThan(0);
  expect(lost).toEqual([]);
  expect(defects).toEqual([]);
  expect(health.failed).toEqual([]);
  expect(peakMib).toBeLessThan(MAX_MEMORY_MIB);
}
