import { dirname, resolve } from 'node:path';
import type { Simulation } from '@tocsin/api/explanation';
import { machineClock } from '@tocsin/common/time/clock';
import type { NotifierConfig } from '@tocsin/notifier/config';
import {
  loadYamlFile,
  parseScenario,
  type Scenario,
  SimulatedNotifier,
  toSimulationJson,
} from '@tocsin/notifier/simulation';
import { callNotifier } from '../client/call-api';
import { requireOk, type RunCommand } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';
import { loadLocalConfig, rejectAddedFiles } from '../options/local-config';
import { formatSimulation, formatVerboseSimulation } from './simulation-text';

/**
 * Runs `tocsin simulate`. If a configuration file is given, the simulation runs in this process. Otherwise, a running
 * notifier simulates the scenario with the configuration that it has loaded.
 */
export const simulate: RunCommand = async (flags, [file = ''], console) => {
  const nowMs = machineClock.nowMs();
  const loaded = await loadYamlFile(file, (body) => ({ ...parseScenario(body, nowMs), body }));
  const { config, scenario, body } = requireOk(loaded).value;
  const configFile = flags.text('config.file') || (config === null ? '' : resolve(dirname(file), config));
  if (configFile === '') rejectAddedFiles(flags);
  const simulation =
    configFile === ''
      ? await callNotifier<Simulation>(flags, { method: 'POST', path: '/api/tocsin/v1/simulate', body })
      : await simulateWith(await loadLocalConfig(configFile, flags), scenario);
  const labelSets = scenario.alerts.map(({ alert }) => alert.labels);
  // A scenario without `start` begins now. Print only relative times then, so that every run gives the same output.
  const showsClock = scenario.startMs !== nowMs;
  const formatPlain = (shown: Simulation) => formatSimulation(shown, { labelSets, showsClock });
  console.out(formatOutput(flags, simulation, flags.isOn('verbose') ? formatVerboseSimulation : formatPlain));
  return 0;
};

/** Simulates a scenario in this process, and returns the result in the form of the API. */
async function simulateWith(config: NotifierConfig, scenario: Scenario): Promise<Simulation> {
  return toSimulationJson(await new SimulatedNotifier(config, scenario).run());
}
