// Helpers for running child processes from the scripts.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';

/** The absolute path of the checkout, with a trailing slash. */
export const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Runs a command in the checkout and waits for it to exit. Never rejects: a missing command has the code 127.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ show?: boolean, env?: NodeJS.ProcessEnv, timeout?: number }} [options] With `show`, the output is printed
 *   instead of returned. After `timeout` ms, the command is killed, and its exit code is above 128.
 * @returns {Promise<{ code: number, output: string }>}
 */
export function run(command, args, { show = false, ...options } = {}) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { cwd: root, stdio: show ? 'inherit' : ['ignore', 'pipe', 'pipe'], ...options });
    const signals = followSignals(child);
    let output = '';
    const collect = (chunk) => (output += chunk);
    child.stdout?.setEncoding('utf8').on('data', collect);
    child.stderr?.setEncoding('utf8').on('data', collect);
    const end = (code) => {
      signals.stop();
      resolve({ code, output });
    };
    child.on('error', (error) => {
      output += `${command}: ${error.message}\n`;
      end(127);
    });
    child.on('close', (code, signal) => end(code ?? 128 + constants.signals[signal]));
  });
}

/** Forwards signals to the child and exits after it. SIGINT isn't forwarded, because the terminal sends it to both. */
function followSignals(child) {
  const follow = (signal) => {
    if (signal !== 'SIGINT') child.kill(signal);
    child.once('close', () => process.exit(128 + constants.signals[signal]));
  };
  const followed = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const signal of followed) process.on(signal, follow);
  return { stop: () => followed.forEach((signal) => process.off(signal, follow)) };
}

/** Prints an error message and exits with status 1. */
export function fail(message) {
  console.error(`\n${message}`);
  process.exit(1);
}
