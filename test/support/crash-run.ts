import { type Timers } from './configs';
import { Downtime } from './downtime';
import { GroupScenario } from './group-scenario';
import { CpuWaits } from './cpu-waits';
import { type Random } from './random';
import { type WebhookSink } from './webhook-sink';
import { sleep } from './wait-for';

/** A process that can be killed and started again. */
export interface Restartable {
  readonly process: { readonly pid: number };
  kill(): Promise<unknown>;
  restart(): Promise<void>;
}

export interface CrashRun {
  random: Random;
  sink: WebhookSink;
  timers: Required<Timers>;
  /** Every notifier's address: alerts are posted to all. */
  urls: readonly string[];
  /** One of them is killed each time. */
  victims: readonly Restartable[];
  crashes: number;
}

const GROUP_EVERY_MS = 250;

/** No more groups are added once a start takes this long. Otherwise, a slower machine would get more work. */
const SLOW_START_MS = 3_000;

/** What a crash is to interrupt: a delivery, a flush, or anything. */
const TARGETS = ['delivery', 'flush', 'anything'] as const;

/** Runs one group scenario after the other while processes are killed at random moments. Returns problems with their
 *  history. */
export async function crashRun({ random, sink, timers, urls, victims, crashes }: CrashRun): Promise<string[]> {
  const waits = new CpuWaits(() => [process.pid, ...victims.map((victim) => victim.process.pid)]);
  const downtime = new Downtime(victims.length === 1, waits);
  const scenarios: Promise<string[]>[] = [];
  let latest: GroupScenario | undefined;
  let isDone = false;
  const isStartSlow = (): boolean =>
    downtime.crashes.some(
      ({ killedAtMs, readyAtMs }) => readyAtMs === Infinity && Date.now() > killedAtMs + SLOW_START_MS,
    );
  const starting = (async () => {
    for (let n = 0; !isDone; n++) {
      latest = new GroupScenario(`group-${n}`, sink, timers, downtime);
      scenarios.push(problemsOf(latest, urls));
      do await sleep(GROUP_EVERY_MS);
      while (isStartSlow());
    }
  })();

  await sink.behave({ kind: 'accept', delayMs: 20 });
  await sleep(timers.groupWaitMs);
  for (let n = 0; n < crashes; n++) {
    await sleep(random.integer(500, 1_500));
    const target = random.pick(TARGETS);
    if (target === 'delivery') await nextArrival(sink);
    if (target === 'flush' && latest) await sleep(Math.max(0, latest.firstDueMs - Date.now()) % GROUP_EVERY_MS);
    await sleep(random.integer(0, 40));

    const victim = random.pick(victims);
    const crash = { killedAtMs: Date.now(), readyAtMs: Infinity };
    downtime.crashes.push(crash);
    await victim.kill();
    await sleep(random.integer(0, 300));
    await victim.restart();
    crash.readyAtMs = Date.now();
  }
  isDone = true;
  await starting;
  const wrong = (await Promise.all(scenarios)).flat();
  await waits.stop();
  console.log(`${crashes} crashes, ${scenarios.length} groups, ${sink.arrivals.length} notifications`);
  return wrong;
}

async function problemsOf(scenario: GroupScenario, urls: readonly string[]): Promise<string[]> {
  const wrong = await scenario.run(urls).catch((error: unknown) => [String(error)]);
  return wrong.map((text) => `${scenario.name}: ${text}\n${scenario.history()}`);
}

/** Resolves when the sink has received a request and has not responded yet. */
async function nextArrival(sink: WebhookSink): Promise<void> {
  await new Promise<void>((resolve) => {
    const overdue = setTimeout(resolve, 2_000);
    sink.onArrival(() => {
      clearTimeout(overdue);
      resolve();
    });
  });
  sink.onArrival(() => {});
}
