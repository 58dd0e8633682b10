import type { Integration, Receiver, Receivers } from '@tocsin/api/receivers';
import { descending } from '@tocsin/common/order';
import { callNotifier } from '../client/call-api';
import type { RunCommand } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable } from '../command-line/text-output';

/** Runs `tocsin receivers list`. */
export const listReceivers: RunCommand = async (flags, _args, console) => {
  const path = '/api/tocsin/v1/receivers';
  const { receivers } = await callNotifier<Receivers>(flags, { path, expectedField: 'receivers' });
  console.out(formatOutput(flags, receivers, formatReceivers));
  return 0;
};

function formatReceivers(receivers: readonly Receiver[]): string {
  const rows = receivers.toSorted(descending(({ integrations }) => integrations.some(hasFailed))).flatMap(toRows);
  const header = ['RECEIVER', 'INTEGRATION', 'DESTINATION', 'STATE', 'LAST ATTEMPT', 'ERROR'];
  return formatTitledTable([header, ...rows], { optional: ['DESTINATION', 'LAST ATTEMPT', 'ERROR'] });
}

/** Returns a row for each integration, named as `tocsin receivers test --integration` expects it. */
function toRows({ name, integrations, escalation }: Receiver): string[][] {
  if (integrations.length === 0) return [[name, escalation === undefined ? '(none)' : '(escalation policy)']];
  return integrations.map(({ integration, destination = '', lastAttempt, waiting }) => {
    const state = lastAttempt?.outcome ?? 'no attempt yet';
    return [
      name,
      integration.slice(`${name}/`.length),
      destination,
      waiting > 0 ? `${state}, ${waiting} waiting` : state,
      lastAttempt === null ? '' : formatEventTime(lastAttempt.at),
      lastAttempt?.error ?? '',
    ];
  });
}

function hasFailed({ lastAttempt }: Integration): boolean {
  return lastAttempt?.outcome === 'failed';
}
