import { dirname, resolve } from 'node:path';
import type { SimulatedNotification, Simulation } from '@tocsin/api/explanation';
import { machineClock } from '@tocsin/common/time/clock';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { labelSetText } from '@tocsin/labels/label-set';
import type { NotifierConfig } from '@tocsin/notifier/config/notifier-config';
import type { Scenario } from '@tocsin/notifier/explain/simulation/simulation';
import { callNotifier } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';
import { BUILD } from '../command-line/version';
import { loadLocalConfig, refuseAddedFiles } from '../options/local-config';
import { eventLine } from './timeline';

/** Runs here if a configuration is given, else on a notifier with its own. */
export const simulate: RunCommand = async (flags, args, console) => {
  const [file = '', unexpected] = args;
  if (unexpected !== undefined) throw new UsageError(`unexpected ${unexpected}: expected one file`);
  const { loadYamlFile } = await import('@tocsin/notifier/explain/yaml-file.loader');
  const { parseScenario } = await import('@tocsin/notifier/explain/simulation/scenario.schema');
  const nowMs = machineClock.nowMs();
  const loaded = await loadYamlFile(file, (body) => ({ ...parseScenario(body, nowMs), body }));
  if (!loaded.ok) throw new UsageError(loaded.error);
  const { config, scenario, body } = loaded.value;
  const configFile = flags.text('config.file') || (config === null ? '' : resolve(dirname(file), config));
  if (configFile === '') refuseAddedFiles(flags);
  const simulation =
    configFile === ''
      ? await callNotifier<Simulation>(flags, { method: 'POST', path: '/api/tocsin/v1/simulate', body })
      : await simulateWith(await loadLocalConfig(configFile, flags), scenario);
  console.out(formatOutput(flags, simulation, simulationText));
  return 0;
};

/** Needs no server. */
export async function simulateWith(config: NotifierConfig, scenario: Scenario): Promise<Simulation> {
  const { SimulateService } = await import('@tocsin/notifier/explain/simulation/simulate.service');
  const { simulationJson } = await import('@tocsin/notifier/explain/simulation-json');
  return simulationJson(await new SimulateService('fallback', BUILD).simulate(config, scenario));
}

export function simulationText({ start, end, notifications, events }: Simulation): string {
  const lines = [
    `From ${start} to ${end}`,
    '',
    notifications.length === 0 ? 'No notifications.' : 'Notifications',
    ...notifications.flatMap((notification) => notificationLines(notification, Date.parse(start))),
    '',
    'Timeline',
  ];
  return `${lines.join('\n')}\n${events.map((event) => `  ${eventLine(event)}`).join('')}`;
}

function notificationLines(notification: SimulatedNotification, startMs: number): string[] {
  const { at, integration, status, reason, loudness, alerts } = notification;
  const sinceStart = formatPrometheusDuration(Date.parse(at) - startMs);
  return [
    `  ${at}  +${sinceStart}  ${integration}  ${loudness === undefined ? '' : `${loudness}, `}${status}: ${reason}`,
    ...alerts.map((alert) => `    ${alert.status.padEnd(8)}  ${labelSetText(alert.labels)}`),
  ];
}
