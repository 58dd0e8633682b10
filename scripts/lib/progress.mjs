// Shows what the scripts are waiting for.

/** Functions that describe the running tasks. In a terminal, they share one line. */
const running = new Set();

/**
 * Shows a task and the seconds that pass: in one line of a terminal, and otherwise in a new line every 20 seconds.
 *
 * @param {string | (() => string)} task A function is called for each update.
 * @returns {(result: string) => void} Ends the task and prints its result.
 */
export function showProgress(task) {
  const { stdout } = process;
  const startedMs = Date.now();
  const seconds = () => `${Math.round((Date.now() - startedMs) / 1000)} s`;
  const describe = () => `${typeof task === 'function' ? task() : task} … ${seconds()}`;
  const clearLine = stdout.isTTY ? '\r\x1b[K' : '';
  const update = () => {
    if (!stdout.isTTY) return stdout.write(`${describe()}\n`);
    const line = [...running].map((describeTask) => describeTask()).join(' | ');
    // A line that wraps cannot be replaced.
    return stdout.write(clearLine + line.slice(0, (stdout.columns || Infinity) - 1));
  };

  running.add(describe);
  update();
  const timer = setInterval(update, stdout.isTTY ? 1_000 : 20_000);
  return (result) => {
    clearInterval(timer);
    running.delete(describe);
    stdout.write(`${clearLine}${result} (${seconds()}).\n`);
  };
}
