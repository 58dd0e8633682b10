import { describe, expect, it } from 'vitest';
import { useProgram } from '../testing/child-program';
import { getWorkerUrl } from '../worker/worker-file';

/** Starts a watchdog that allows 50 ms, and then does what the first argument names. */
const start = useProgram(`
  import { pbkdf2Sync } from 'node:crypto';
  import { Worker } from 'node:worker_threads';
  import { nullLog } from '@tocsin/common/log/log';
  import { startWatchdog } from '@tocsin/common/watchdog/watchdog';

  const [scenario, logFormat] = process.argv.slice(2);
  const startThread = () => new Worker(new URL(${JSON.stringify(getWorkerUrl('disk-writer'))}));
  let thread = startThread();
  const watchdog = startWatchdog({ getThread: () => thread, log: nullLog, logFormat, limitMs: 50 });

  const waitForOtherThreadToWork = () => {
    const done = new Int32Array(new SharedArrayBuffer(4));
    const work = 'while (process.threadCpuUsage().user < 1.5e6);' +
      'Atomics.notify(process.getBuiltinModule("worker_threads").workerData, 0)';
    new Worker(work, { eval: true, workerData: done });
    Atomics.wait(done, 0, 0);
  };
  const scenarios = {
    loop: function loopForever() { for (;;); },
    regex: function matchForever() { /^(a+)+$/.test('a'.repeat(80) + 'b'); },
    promises: async () => { for (;;) await null; },
    native: () => pbkdf2Sync('', '', 2 ** 31 - 1, 64, 'sha512'),
    restarted: async () => {
      await thread.terminate();
      thread = startThread();
      const post = thread.postMessage.bind(thread);
      thread.postMessage = (message) => (post(message), setImmediate(scenarios.loop));
    },
    large: () => {
      // With a fraction, V8 would copy the array, and the garbage would count as heap.
      globalThis.state = new Array(18e6).fill(1);
      watchdog.endStartup();
      scenarios.loop();
    },
    waiting: () => {
      waitForOtherThreadToWork();
      process.exit(0);
    },
  };
  watchdog.endStartup();
  scenarios[scenario]();
`);

async function run(scenario: string, logFormat = 'logfmt') {
  const program = start([scenario, logFormat], 'exec "$@" 2>&1');
  await program.ended();
  return { end: program.child.exitCode ?? program.child.signalCode, lines: program.lines };
}

const MESSAGE = 'Main thread is stuck, exiting so that Tocsin can be restarted';

describe('the watchdog', () => {
  it('ends an endless loop with exit code 70, and logs one line with the stack', async () => {
    const { end, lines } = await run('loop');
    expect(end).toBe(70);
    expect(lines).toEqual([
      expect.stringMatching(/^time=\S+ level=ERROR source=watchdog msg=".*stack="at \S*loopForever /),
    ]);
  });

  it('ends a regular expression that backtracks, and logs in JSON on request', async () => {
    const { end, lines } = await run('regex', 'json');
    expect(end).toBe(70);
    expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
      { level: 'ERROR', msg: MESSAGE, stack: expect.stringContaining('matchForever') },
    ]);
  });

  it.each([
    ['ends a loop of promises', 'promises', 70],
    ['continues after its thread was restarted', 'restarted', 70],
    ['kills a process that is stuck in native code', 'native', 'SIGKILL'],
  ])('%s', async (_, scenario, end) => {
    expect(await run(scenario)).toEqual({ end, lines: [expect.stringContaining(MESSAGE)] });
  });

  it('logs the additional time that a heap of 140 MiB has allowed', async () => {
    expect(await run('large')).toEqual({ end: 70, lines: [expect.stringMatching(/ cpuSeconds=[1-9]/)] });
  });

  it.runIf(process.platform === 'linux')('ignores time that passes, and the CPU time of other threads', async () => {
    expect(await run('waiting')).toEqual({ end: 0, lines: [] });
  });
});
