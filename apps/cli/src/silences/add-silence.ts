import { hasSchedule, type PostableSilence, REPEAT, REPEAT_LOCATION, REPEAT_UNTIL } from '@tocsin/api/silences';
import { getUserName } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { parseSilenceArguments, postSilence } from './silences';

const ANNOTATIONS_BY_FLAG = { repeat: REPEAT, location: REPEAT_LOCATION, until: REPEAT_UNTIL };

/** Runs `tocsin silence add`, which works like `amtool silence add`. Standard output has only the ID, for scripts. */
export const addSilence: RunCommand = async (flags, args, console) => {
  const nowMs = Date.now();
  const silence = withScheduleFlags(parseSilenceArguments(flags, args, nowMs, getUserName()), flags);
  if (!hasSchedule(silence)) {
    console.out(`${await postSilence(flags, silence, console)}\n`);
    return 0;
  }
  const { planSeries } = await import('./plan-series');
  const choice = { followsSchedule: flags.isSet('repeat'), hasStart: flags.isSet('start') };
  const { first, summary, warning } = planSeries(silence, choice, nowMs);
  if (warning !== null) console.err(`tocsin: warning: ${warning}\n`);
  console.out(`${await postSilence(flags, first, console)}\n`);
  console.err(summary);
  return 0;
};

/** Adds the annotations that `--repeat`, `--location`, and `--until` stand for. */
function withScheduleFlags(silence: PostableSilence, flags: FlagValues): PostableSilence {
  const annotations = { ...silence.annotations };
  for (const [flag, annotation] of Object.entries(ANNOTATIONS_BY_FLAG)) {
    if (!flags.isSet(flag)) continue;
    if (!flags.isSet('repeat')) throw new UsageError(`--${flag} needs --repeat; to end a single silence, use --end`);
    annotations[annotation] = flags.text(flag);
  }
  if (flags.isSet('repeat') && flags.isSet('end')) {
    throw new UsageError('--repeat cannot be used with --end; use --duration for each occurrence, and --until for all');
  }
  return { ...silence, annotations };
}
