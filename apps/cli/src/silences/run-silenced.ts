import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { isatty } from 'node:tty';
import { hasSchedule } from '@tocsin/api/silences';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { getUserName } from '../command-line/arguments';
import { type Console, type RunCommand, UsageError } from '../command-line/command';
import { HeldSilence, isUnavailable } from './held-silence';
import { durationFlagMs, parseSilenceContent } from './silences';

const FORWARDED_SIGNALS = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const;

// A shell's exit codes. For a command that a signal ended, the signal's number is added to `SIGNALED`.
const NOT_EXECUTABLE = 126;
const NOT_FOUND = 127;
const SIGNALED = 128;

/**
 * Runs `tocsin silence run`, and returns the exit code of its command. Throws before running the command if the
 * arguments are invalid or the notifier rejects the silence. If the notifier is unavailable, the command runs anyway.
 */
export const runSilenced: RunCommand = async (flags, args, console) => {
  const dashAt = args.indexOf('--');
  const [program, ...programArgs] = args.slice(dashAt + 1);
  if (dashAt < 1 || program === undefined) {
    throw new UsageError('expected matchers, then -- and a command, such as: job=api --comment=deploy -- ./deploy.sh');
  }
  const content = parseSilenceContent(flags, args.slice(0, dashAt), getUserName());
  if (hasSchedule(content)) throw new UsageError("this silence cannot repeat; use 'tocsin silence add --repeat'");
  const durationMs = durationFlagMs(flags);
  const silence = new HeldSilence(content, flags, console);
  const warn = (impact: string, error: unknown): void =>
    console.err(`tocsin: warning: ${impact}: ${describeError(error)}\n`);

  try {
    await silence.extend(durationMs);
  } catch (error) {
    if (!isUnavailable(error)) throw error;
    warn('running the command without a silence', error);
  }
  const renewals = new PeriodicTask({
    clock: machineClock,
    delayMs: () => durationMs / 3,
    round: () => silence.extend(durationMs).catch((error: unknown) => warn('cannot extend the silence', error)),
  });
  renewals.start();
  const code = await runProgram(program, programArgs, console);
  await renewals.stop();
  const lingerMs = code === 0 ? flags.durationMs('linger') : 0;
  await silence.end(lingerMs).catch((error: unknown) => warn('cannot end the silence; it expires by itself', error));
  return code;
};

/** Runs a program with this process's input, output, and signals. Returns its exit code as a shell would. */
async function runProgram(program: string, args: readonly string[], console: Console): Promise<number> {
  const child = spawn(program, args, { stdio: 'inherit', env: getUserEnvironment() });
  const forward = (signal: NodeJS.Signals): void => {
    // A terminal sends these to the program, too, and tools such as Terraform abort without cleanup at a second one.
    const isFromKeyboard = (signal === 'SIGINT' || signal === 'SIGQUIT') && isatty(0);
    if (!isFromKeyboard) child.kill(signal);
  };
  for (const signal of FORWARDED_SIGNALS) process.on(signal, forward);
  const code = await new Promise<number>((resolve) => {
    child.once('exit', (status, signal) => resolve(signal ? SIGNALED + constants.signals[signal] : (status ?? 1)));
    child.on('error', (error: NodeJS.ErrnoException) => {
      // A program that has started gets this event if a signal cannot be sent to it, as with sudo. It is still running.
      if (child.pid !== undefined) return;
      console.err(`tocsin: error: cannot run ${program}: ${describeFileError(error)}\n`);
      resolve(error.code === 'ENOENT' ? NOT_FOUND : NOT_EXECUTABLE);
    });
  });
  for (const signal of FORWARDED_SIGNALS) process.off(signal, forward);
  return code;
}

/** Returns the environment without the launcher's code cache, which a Node.js program would fill with its own code. */
function getUserEnvironment(): NodeJS.ProcessEnv {
  const { NODE_COMPILE_CACHE: cache, NODE_COMPILE_CACHE_PORTABLE: _, ...others } = process.env;
  return cache === `${dirname(process.argv[1] ?? '')}/cache` ? others : process.env;
}
