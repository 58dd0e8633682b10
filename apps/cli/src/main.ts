import { describeError } from '@tocsin/common/log/log';
import { runTocsin } from './run';

/** The conventional exit code for a closed pipe: 128 plus the number of SIGPIPE. */
const PIPE_CLOSED = 141;

// The default of ten frames often ends inside a library, before the code that has the bug.
Error.stackTraceLimit = 25;

// Ignore write errors, so that a server keeps running if the disk is full or the reader of its log has exited.
for (const output of [process.stdout, process.stderr]) output.on('error', () => undefined);

/** Ends a command whose output cannot be written. The reader may close the pipe early, as in `tocsin --help | head`. */
function exitIfFailed(error?: NodeJS.ErrnoException | null): void {
  if (!error) return;
  if (error.code === 'EPIPE') process.exit(PIPE_CLOSED);
  process.stderr.write(`tocsin: error: cannot write to standard output: ${describeError(error)}\n`);
  process.exit(1);
}

// The bundle is CommonJS, which has no top-level `await`.
void runTocsin(process.argv.slice(2), process.env, {
  out: (text) => process.stdout.write(text, exitIfFailed),
  err: (text) => process.stderr.write(text),
  width: process.stdout.columns || undefined,
}).then((code) => {
  // Exit after all output is written, even if connections are still open.
  process.stdout.write('', () => process.exit(code));
});
