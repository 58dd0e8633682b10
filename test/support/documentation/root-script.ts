import { readFileSync } from 'node:fs';
import { ROOT } from './reader';
import { parseSteps } from './steps';

/** Returns the commands of a guide, or of its section with this heading. */
export function listCommands(page: string, heading?: string): string[] {
  const whole = readFileSync(ROOT + page, 'utf8');
  const text = heading === undefined ? whole : whole.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  if (text === undefined) throw new Error(`${page} has no section "${heading}"`);
  return parseSteps(text).flatMap((step) => (step.kind === 'command' ? [step.text] : []));
}

/**
 * Returns a script that runs documented commands in an `EmptySystem`. Each server or service must accept an alert,
 * after which a server is stopped.
 */
export function buildRootScript(commands: readonly string[]): string {
  return commands.map((command) => linesFor(command.replace(/^sudo /, ''))).join('\n');
}

function linesFor(command: string): string {
  const post = (tocsin: string, isAlive: string) =>
    `until ${tocsin} alert add Documented 2> /dev/null; do ${isAlive}; sleep 0.2; done`;
  const [, server] = /^(\S*tocsin)(?: notifier .*)?$/.exec(command) ?? [];
  if (server !== undefined) return `${command} &\n${post(server, 'kill -0 $!')}\nkill $!\nwait $!`;
  const [, service] = /^systemctl enable --now (\S+)$/.exec(command) ?? [];
  return service === undefined ? command : `${command}\n${post('tocsin', `systemctl is-active --quiet ${service}`)}`;
}
