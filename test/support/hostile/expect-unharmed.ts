import { expect } from 'vitest';
import { type AttackReport } from './attack';

/** Maximum delays of `/-/healthy`, ms. Short runs are for busy machines and only find long pauses. */
const MAX_DELAY_MS = { long: 200, short: 1_000 };
const MAX_MEMORY_MIB = 1_024;

/** Checks that an attack reached everything and harmed nothing, and prints what it did. */
export function expectUnharmed(report: AttackReport, run: keyof typeof MAX_DELAY_MS): void {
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
  expect(health.worstMs[0]).toBeLessThan(MAX_DELAY_MS[run]);
  expect(peakMib).toBeLessThan(MAX_MEMORY_MIB);
}
