import { describeTestResponse, type ReceiverTest, type IntegrationTest } from '@tocsin/api/receivers';
import { hasEntries } from '@tocsin/common/records';
import type { TestRequest } from '@tocsin/notifier/receivers';
import { callNotifier } from '../client/call-api';
import { parsePairs } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { formatOutput, formatTable } from '../command-line/text-output';
import { loadLocalConfig, rejectAddedFiles } from '../options/local-config';

/** Runs `tocsin receivers test`. A running notifier sends the notification, unless a configuration file is given. */
export const testReceiver: RunCommand = async (flags, [name = ''], console) => {
  const configFile = flags.text('config.file');
  if (configFile === '') rejectAddedFiles(flags);
  const request: TestRequest = {
    labels: parsePairs(flags.texts('label'), 'labels'),
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
    status: flags.isOn('resolved') ? 'resolved' : 'firing',
    integration: flags.text('integration') || null,
    resolve: flags.isSet('resolve') ? flags.isOn('resolve') : null,
  };
  let tested: ReceiverTest;
  if (configFile === '') {
    const path = `/api/tocsin/v1/receivers/${encodeURIComponent(name)}/test`;
    // The API rejects an empty set of labels.
    const body = { ...request, labels: hasEntries(request.labels) ? request.labels : undefined };
    tested = await callNotifier<ReceiverTest>(flags, { method: 'POST', path, body, expectedField: 'integrations' });
  } else {
    const { testReceiverLocally } = await import('./test-receiver-locally');
    tested = await testReceiverLocally(await loadLocalConfig(configFile, flags), name, request);
  }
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
