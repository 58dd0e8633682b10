import { callServer, UnreachableError } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';

/**
 * The result of reloading one server. `isOptional` is true if the user gave no URL and nothing listens on the default
 * URL. Such a server can be skipped, because many installations run only a notifier or only an evaluator.
 */
type Outcome = { readonly ok: true } | { readonly ok: false; readonly error: string; readonly isOptional: boolean };

const SERVERS = ['notifier', 'evaluator'] as const;

/** Runs `tocsin reload`, which tells the notifier and the evaluator to reload their configuration files. */
export const reload: RunCommand = async (flags, _args, console) => {
  const outcomes = await Promise.all(SERVERS.map((server) => reloadServer(flags, `${server}.url`)));
  const isAnyRunning = outcomes.some((outcome) => outcome.ok || !outcome.isOptional);
  let exitCode = 0;
  for (const [index, outcome] of outcomes.entries()) {
    const server = SERVERS[index];
    if (outcome.ok) {
      console.out(`Reloaded the ${server}.\n`);
    } else if (outcome.isOptional && isAnyRunning) {
      console.out(
        `Skipped the ${server}: none is running at the default address. Set --${server}.url to reload one.\n`,
      );
    } else {
      console.err(`tocsin: error: cannot reload the ${server}: ${outcome.error}\n`);
      exitCode = 1;
    }
  }
  return exitCode;
};

async function reloadServer(flags: FlagValues, urlFlag: string): Promise<Outcome> {
  try {
    await callServer(flags, { method: 'POST', path: '/-/reload' }, urlFlag);
    return { ok: true };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const isConnectionRefused = error instanceof UnreachableError && error.message.includes('connection refused');
    const isOptional = isConnectionRefused && !flags.isSet(urlFlag);
    const inFiles = error.message.split('failed to reload config: ')[1];
    const message = inFiles === undefined ? error.message : `it keeps its previous configuration\n${inFiles}`;
    return { ok: false, error: message, isOptional };
  }
}
