import type { HealthProblem } from '@tocsin/api/health';
import { describe, expect, it } from 'vitest';
import { describeBlindSpots } from './health-view';

const aProblem = (check: HealthProblem['check'], title: string) =>
  ({ check, title, status: 'critical', detail: [] }) as const;
const targets = aProblem('targets', '2 targets are down');
const sender = aProblem('senders', 'eu has stopped sending');

describe('describeBlindSpots', () => {
  it.each([
    [[], ''],
    [[aProblem('configuration', 'The last reload failed')], ''],
    [[targets], ''],
    [[{ ...targets, downJobs: ['db', 'node'] }], 'All targets of 2 jobs are down.'],
    [[{ ...targets, downJobs: ['db'] }, sender], 'All targets of job db are down, and eu has stopped sending.'],
    [[sender, sender, sender], '3 senders have stopped sending.'],
  ])('describes problem list %#', (problems, text) => {
    expect(describeBlindSpots(problems)).toBe(text);
  });
});
