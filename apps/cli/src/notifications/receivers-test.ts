import { describeTestResponse, type ReceiverTest, type IntegrationTest } from '@tocsin/api/receivers';
import { callNotifier } from '../client/call-api';
import { parsePairs } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatOutput, formatTable } from '../command-line/text-output';

export const testReceiver: RunCommand = async (flags, args, console) => {
  const [name = '', unexpected] = args;
  if (unexpected !== undefined) throw new UsageError(`unexpected ${unexpected}: expected one receiver`);
  const labels = parsePairs(flags.texts('label'), 'labels');
  const integration = flags.text('integration');
  const body = {
    ...(Object.keys(labels).length > 0 && { labels }),
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
    status: flags.isOn('resolved') ? 'resolved' : 'firing',
    ...(integration !== '' && { integration }),
    ...(flags.isSet('resolve') && { resolve: flags.isOn('resolve') }),
  };
  const path = `/api/tocsin/v1/receivers/${encodeURIComponent(name)}/test`;
  const tested = await callNotifier<ReceiverTest>(flags, { method: 'POST', path, body });
  console.out(formatOutput(flags, tested, formatReceiverTest));
  return tested.integrations.every(({ outcome }) => outcome === 'delivered') ? 0 : 1;
};

/** Formats the result of a receiver test, with one line per integration. */
export function formatReceiverTest({ integrations }: ReceiverTest): string {
  return formatTable(
    integrations.map((tested) => [
      tested.outcome === 'delivered' ? 'ok' : 'FAIL',
      tested.integration,
      `${tested.durationMs} ms`,
      describeResult(tested),
    ]),
  );
}

function describeResult(tested: IntegrationTest): string {
  const response = describeTestResponse(tested);
  return response === null ? outcomeText(tested) : `${outcomeText(tested)}; response: ${response}`;
}

function outcomeText({ outcome, ended, fallbackReason, error }: IntegrationTest): string {
  if (outcome === 'failed') return error ?? 'failed';
  const resolvedToo = ended ? ', resolved sent' : '';
  return fallbackReason === undefined
    ? `delivered${resolvedToo}`
    : `delivered with the fallback message${resolvedToo}: ${fallbackReason}`;
}
