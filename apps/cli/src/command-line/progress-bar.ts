import type { Clock } from '@tocsin/common/time/clock';

const WIDTH = 30;
const SPINNER_FRAMES = '|/-\\';
const SPINNER_INTERVAL_MS = 150;
const LOG_INTERVAL_MS = 10_000;

/** Creates a progress bar, which draws nothing unless the output is a terminal. */
export function createProgressBar(output: Pick<NodeJS.WriteStream, 'isTTY' | 'write'>) {
  let shown = '';
  const draw = (line: string): void => {
    if (!output.isTTY || line === shown) return;
    shown = line;
    output.write(`\r\u001b[K${line}`);
  };
  return {
    show: (done: number, total: number) => {
      const share = total === 0 ? 1 : done / total;
      const full = Math.round(share * WIDTH);
      draw(`[${'#'.repeat(full)}${'-'.repeat(WIDTH - full)}] ${Math.floor(share * 100)}%`);
    },
    clear: () => draw(''),
  };
}

/** Creates a progress display for a file or a pipe, such as the log of a CI job. It prints a line every ten seconds. */
export function createProgressLog(output: Pick<NodeJS.WriteStream, 'write'>, clock: Pick<Clock, 'nowMs'>) {
  let shownAtMs = clock.nowMs();
  return {
    show: (done: number, total: number) => {
      if (clock.nowMs() - shownAtMs < LOG_INTERVAL_MS) return;
      shownAtMs = clock.nowMs();
      output.write(`${Math.floor((done / total) * 100)}% done\n`);
    },
    clear: () => {},
  };
}

/** Returns the result of `work`. Until then, it shows a spinner if the output is a terminal. */
export async function showSpinner<T>(
  output: Pick<NodeJS.WriteStream, 'isTTY' | 'write'>,
  label: string,
  work: Promise<T>,
): Promise<T> {
  if (!output.isTTY) return work;
  let frame = 0;
  const draw = () => output.write(`\r${SPINNER_FRAMES[frame++ % SPINNER_FRAMES.length]} ${label}`);
  const timer = setInterval(draw, SPINNER_INTERVAL_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    output.write('\r\u001b[K');
  }
}
