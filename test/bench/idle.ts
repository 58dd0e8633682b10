import { sleep } from '../support/wait-for';
import { type BenchRun, onEachTarget } from './bench-case';
import { cpuBetween } from './measure';
import { type Values } from './report';
import { type Target } from './target';

const CONFIG = `
route: { receiver: nobody }
receivers: [{ name: nobody }]
`;

/** V8 collects the garbage of the start several times, the last time after 100 s. */
const AFTER_START_MS = 130_000;
const MEASURED_MS = 60_000;

const NAME = 'one minute without alerts and requests';

export const idle: BenchRun = (context) =>
  onEachTarget(context, NAME, async (target) => new Map([[NAME, await measure(target)]]), {
    [NAME]: { value: { 'CPU s': context.options.redis ? 0.2 : 0.05 } },
  });

async function measure(target: Target): Promise<Values> {
  const server = await target.start(CONFIG);
  try {
    await sleep(AFTER_START_MS);
    const before = server.cpu();
    await sleep(MEASURED_MS);
    const cpu = cpuBetween(before, server.cpu());
    return {
      'CPU s': cpu.server + cpu.redis,
      'of which Redis': cpu.redis,
      'RSS MiB': server.memory().rssBytes / 1024 / 1024,
    };
  } finally {
    await server.stop();
  }
}
