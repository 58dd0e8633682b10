import { listFlags } from '../command-line/command';
import { type FlagValues, parseFlags } from '../command-line/parse-flags';
import { COMMANDS } from '../run';

/** Flags and arguments as the command gets them, without an environment. */
export function parseCommandLine(
  name: string,
  argv: readonly string[],
): { readonly flags: FlagValues; readonly args: readonly string[] } {
  const command = COMMANDS.find((one) => one.name === name);
  if (command === undefined) throw new Error(`no command ${name}`);
  const parsed = parseFlags(listFlags(command), argv, {});
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed;
}
