import { type Silence } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { listFromNotifier, ResponseError } from '../client/call-api';
import { type Console, type RunCommand } from '../command-line/command';
import { formatTableTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { describeInput, failToRead, readInput } from '../command-line/read-input';
import { checkSilencesFile } from './check-silences-file';
import { type ApplyStep, planApply } from './plan-apply';
import { describeSchedule, expireSilence, postSilence } from './silences';

const VERBS = {
  create: { done: 'Created', planned: 'Would create' },
  change: { done: 'Changed', planned: 'Would change' },
  expire: { done: 'Expired', planned: 'Would expire' },
};

/**
 * Runs `tocsin silence apply`. A file with mistakes changes nothing. If the server rejects an entry, the others are
 * still applied, and the exit code is 1. Throws if the file can't be read, or if the server is unreachable or responds
 * with a 5xx status. Earlier entries then stay applied.
 */
export const applySilences: RunCommand = async (flags, [path = ''], console) => {
  const text = await readInput(path).catch(failToRead(path));
  const read = checkSilencesFile(describeInput(path), text, console);
  if (read === null) return 1;
  const { file, locate } = read;
  const existing = await listFromNotifier<Silence>(flags, '/api/v2/silences');
  const steps = planApply(file, existing, flags.isSet('author') ? flags.text('author') : file.name, Date.now());
  const isDryRun = flags.isOn('dry-run');
  let code = 0;
  for (const step of steps) {
    try {
      if (!isDryRun) await perform(step, flags, console);
      console.out(`${describeStep(step, file.name, isDryRun)}\n`);
    } catch (error) {
      if (!(error instanceof ResponseError) || error.status >= 500) throw error;
      console.err(`${locate(['silences', step.key], `cannot ${step.kind} ${step.key}: ${error.message}`)}\n`);
      code = 1;
    }
  }
  if (steps.every(({ kind }) => kind === 'skip')) console.out('No changes.\n');
  return code;
};

async function perform(step: ApplyStep, flags: FlagValues, console: Console): Promise<void> {
  if (step.kind === 'expire') await expireSilence(flags, step.silence.id, console);
  else if (step.kind !== 'skip') await postSilence(flags, step.silence, console);
}

/** Returns a line such as `Changed db-team/move-r7 (end): {rack="r7"} from … to …`. */
function describeStep(step: ApplyStep, fileName: string, isDryRun: boolean): string {
  const source = `${fileName}/${step.key}`;
  if (step.kind === 'skip') return `Skipped ${source}: it is over, so you can remove it from the file`;
  const verb = VERBS[step.kind][isDryRun ? 'planned' : 'done'];
  const fields = step.kind === 'change' ? ` (${step.fields.join(', ')})` : '';
  const { matchers, startsAt, endsAt } = step.silence;
  const repeats = describeSchedule(step.silence);
  const period = `from ${formatTableTime(startsAt)} to ${formatTableTime(endsAt)}`;
  const schedule = repeats === '' ? '' : `, repeating ${repeats}`;
  return `${verb} ${source}${fields}: ${formatMatchers(matchers.map(matcherFromApi))} ${period}${schedule}`;
}
