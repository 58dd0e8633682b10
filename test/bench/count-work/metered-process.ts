import { type RunningProcess } from '../../support/process';
import { waitFor } from '../../support/wait-for';
import { type Work } from './work';

/** The environment that loads the meter into a process. Code from the compile cache would have no counters. */
export const METER_ENV = {
  NODE_OPTIONS: `--import=${new URL('./meter.mjs', import.meta.url).href}`,
  NODE_DISABLE_COMPILE_CACHE: '1',
};

const REPORT = /^work: (\d+) blocks, (\d+) bytes\n/gm;

/** Returns the work that a process has done since the previous call, divided by `units`. */
export async function takeWork(metered: RunningProcess, units = 1): Promise<Work> {
  const listReports = () => [...metered.output.matchAll(REPORT)];
  const earlier = listReports().length;
  metered.signal('SIGUSR2');
  const [, blocks, bytes] = await waitFor(
    () => `the meter to report; the program printed:\n${metered.tail()}`,
    () => listReports()[earlier],
    { everyMs: 5 },
  );
  return { blocks: Math.round(Number(blocks) / units), bytes: Math.round(Number(bytes) / units) };
}
