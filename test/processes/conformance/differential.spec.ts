import { readFileSync } from 'node:fs';
import { isThorough } from '@tocsin/common/testing/random-runs';
import { describe, expect, it } from 'vitest';
import { readAlertmanagerVersion } from '../../support/alertmanager';
import { compareScenario, type SequenceComparison, summarizeLabels } from '../../support/differential/compare';
import { EXCEPTIONS } from '../../support/differential/exceptions';
import { addAnchors, omitVersionDifferences } from '../../support/differential/peer-version';
import { playScenarios, TocsinHangsError } from '../../support/differential/play';
import { type Pace } from '../../support/differential/routing';
import { BRIEF_FAULTS, makeScenario, type Scenario, type Step } from '../../support/differential/scenario';
import { randomFrom, seededRandom } from '../../support/random';

const SCENARIOS_PER_SERVER = 40;

/**
 * The length of a step in each play. Only the scenarios that differed are played again, and a difference counts only if it shows in
 * every play. The last play is so slow that a busy machine cannot change the order of events.
 */
const STEP_LENGTHS_MS = [2_000, 2_000, 4_000, 8_000];

const TIMEOUT_MS = 900_000;

const IS_OLD_PEER = readAlertmanagerVersion().startsWith('0.25.');

const random = seededRandom('scenarios for Alertmanager and Tocsin');
const rounds = Array.from({ length: countRounds() }, (_, index) => index + 1);

function countRounds(): number {
  if (process.env['TOCSIN_LONG'] === '1') return 20;
  return isThorough() ? 4 : 1;
}

describe.each(rounds)('with default flags, webhooks get the same requests as from Alertmanager (round %i)', () => {
  const quickScenarios = makeScenarios('quick');
  const slowScenarios = makeScenarios('slow');

  it.concurrent('when reloads edit routes and receivers', () => expectSameRequests(quickScenarios), TIMEOUT_MS);

  it.concurrent('when alerts and silences change between flushes', () => expectSameRequests(slowScenarios), TIMEOUT_MS);
});

describe('the migration guide', () => {
  const guide = readFileSync(new URL('../../../docs/migrating.md', import.meta.url), 'utf8');
  const entries = [...guide.matchAll(/^[|-] \*\*([^*]+)\*\*/gm)].map(([, name = '']) => name.replace(/\.$/, ''));

  it.each(EXCEPTIONS)('has the entry $guideEntry, which an exception cites', ({ guideEntry }) => {
    expect(entries).toContain(guideEntry);
  });
});

function makeScenarios(pace: Pace): Scenario[] {
  const source = randomFrom(random.integer(1, 2 ** 31));
  const ids = Array.from({ length: SCENARIOS_PER_SERVER }, (_, index) => `${pace}${index}`);
  const scenarios = ids.map((id) => makeScenario(id, pace, source));
  return IS_OLD_PEER && pace === 'slow' ? scenarios.map(addAnchors) : scenarios;
}

async function expectSameRequests(scenarios: readonly Scenario[]): Promise<void> {
  const equalSequences: SequenceComparison[] = [];
  let reportsByScenario = new Map(scenarios.map((scenario) => [scenario, 'not played']));
  for (const stepMs of STEP_LENGTHS_MS) {
    if (reportsByScenario.size === 0) break;
    const remaining = [...reportsByScenario.keys()];
    const result = await playAndCompare(remaining, stepMs);
    equalSequences.push(...result.equalSequences);
    reportsByScenario = result.reportsByScenario;
    const differingIds = [...reportsByScenario.keys()].map(({ id }) => id);
    if (differingIds.length > 0) console.log(`With steps of ${stepMs} ms, these differed: ${differingIds.join(' ')}`);
  }
  expect([...reportsByScenario.values()].join('\n\n')).toBe('');
  expectEnoughCompared(equalSequences);
}

/** Returns the sequences of the scenarios without any difference, and a report for each of the other scenarios. */
async function playAndCompare(scenarios: readonly Scenario[], stepMs: number) {
  const equalSequences: SequenceComparison[] = [];
  const reportsByScenario = new Map<Scenario, string>();
  try {
    const played = await playScenarios(scenarios, stepMs, IS_OLD_PEER);
    const recordings = IS_OLD_PEER ? omitVersionDifferences(played) : played;
    for (const scenario of scenarios) {
      const sequences = compareScenario(scenario.id, recordings);
      const differing = sequences.filter(({ difference }) => difference !== null);
      if (differing.length === 0) equalSequences.push(...sequences);
      else reportsByScenario.set(scenario, describeFailure(scenario, differing));
    }
  } catch (error) {
    if (error instanceof TocsinHangsError) throw error;
    for (const scenario of scenarios) reportsByScenario.set(scenario, `${scenario.id}: ${String(error)}`);
  }
  return { equalSequences, reportsByScenario };
}

/** Fails if the servers agreed only because little happened. The limits are about half of what a typical seed gives. */
function expectEnoughCompared(sequences: readonly SequenceComparison[]): void {
  const requests = sequences.flatMap(({ peer }) => peer);
  const resolved = requests.filter(({ body }) => body?.['status'] === 'resolved');
  const faults = new Set(requests.flatMap(({ fault }) => fault ?? []));
  console.log(`${requests.length} requests in ${sequences.length} sequences were equal`);
  expect(sequences.length).toBeGreaterThan(100);
  expect(requests.length).toBeGreaterThan(300);
  expect(resolved.length).toBeGreaterThan(50);
  expect(faults.size).toBeGreaterThan(BRIEF_FAULTS.length / 2);
}

function describeFailure({ id, routing, steps }: Scenario, differing: readonly SequenceComparison[]): string {
  return [
    `Scenario ${id} starts with ${JSON.stringify(routing)}`,
    ...steps.map((step, index) => `  ${index}: ${describeStep(step)}`),
    ...differing.map(({ sequence, difference }) => `${sequence}: ${difference}`),
  ].join('\n');
}

function describeStep({ name, alerts = [], silence, fault }: Step): string {
  const parts = [name, ...alerts.map(({ labels }) => summarizeLabels(labels))];
  if (silence !== undefined) parts.push(JSON.stringify(silence.matchers.at(-1)));
  if (fault !== undefined) parts.push(`(${fault})`);
  return parts.join(' ');
}
