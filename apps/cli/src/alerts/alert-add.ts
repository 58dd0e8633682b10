import { callServer } from '../client/call-api';
import { labelsFromArguments, parsePairs, timeFromFlag } from '../command-line/arguments';
import { type RunCommand } from '../command-line/command';
import { type FlagValues } from '../command-line/parse-flags';

/** Source: `amtool alert add`. */
export const alertAdd: RunCommand = async (flags, args) => {
  const alert = alertFromArguments(flags, args);
  await callServer(flags, { method: 'POST', path: '/api/v2/alerts', body: [alert] });
  return 0;
};

/** An alert for `POST /api/v2/alerts`. */
export function alertFromArguments(flags: FlagValues, args: readonly string[]) {
  const startsAt = timeFromFlag(flags, 'start');
  const endsAt = timeFromFlag(flags, 'end');
  const generatorURL = flags.text('generator-url');
  return {
    labels: labelsFromArguments(args),
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
    ...(startsAt !== '' && { startsAt }),
    ...(endsAt !== '' && { endsAt }),
    ...(generatorURL !== '' && { generatorURL }),
  };
}
