import { formatLabelSet } from '@tocsin/labels/label-set';
import { callServer } from '../client/call-api';
import { parseLabelArguments, parsePairs } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { readTimeParameter } from '../command-line/time-flags';

/** Runs `tocsin alert add`, which works like `amtool alert add`. */
export const addAlert: RunCommand = async (flags, args, console) => {
  const alert = parseAlertArguments(flags, args);
  await callServer(flags, { method: 'POST', path: '/api/v2/alerts', body: [alert] });
  console.out(`Posted the alert ${formatLabelSet(alert.labels)}\n`);
  return 0;
};

/** Builds an alert for `POST /api/v2/alerts` from the command line. Throws a `UsageError` for invalid arguments. */
export function parseAlertArguments(flags: FlagValues, args: readonly string[]) {
  const nowMs = Date.now();
  const startsAt = readTimeParameter(flags, 'start', { ms: nowMs, side: 'before' });
  const endsAt = readTimeParameter(flags, 'end', { ms: nowMs, side: 'after' });
  const generatorURL = flags.text('generator-url');
  return {
    labels: parseLabelArguments(args),
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
    ...(startsAt !== undefined && { startsAt }),
    ...(endsAt !== undefined && { endsAt }),
    ...(generatorURL !== '' && { generatorURL }),
  };
}
