import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Receivers } from '@tocsin/api/receivers';
import type { Rules } from '@tocsin/api/rules';
import { REPEAT } from '@tocsin/api/silences';
import { type Clock, machineClock, sleep, type Timer } from '@tocsin/common/time/clock';
import { CronSchedule } from '@tocsin/common/time/cron-schedule';
import { MINUTE_MS } from '@tocsin/common/time/units';
import type { RunningEvaluator } from '@tocsin/evaluator/main';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { RunningMetrics } from '@tocsin/metrics/main';
import type { Timeline } from '@tocsin/notifier/backtest';
import { loadConfig } from '@tocsin/notifier/config';
import { parse } from 'yaml';
import type { Console } from '../command-line/command';
import {
  type Action,
  type Day,
  DAY_MINUTES,
  renderScrapeResponse,
  listSimulatedMinutes,
  buildScrapedSamples,
  fillInDates,
} from './day';
import { simulatePastWeeks } from './past-weeks';

export type Demo = Awaited<ReturnType<typeof openDemo>>;

/**
 * Prepares the demo for a standalone Tocsin. It backfills a day of metrics, starts the clock a day behind, and then
 * fast-forwards, so the alerts, pages, and history come from the real rules and the real pipeline.
 */
export async function openDemo(example: (name: string) => string, { out }: Console) {
  out('Simulating 24 hours at a made-up company, which takes about 15 seconds. One page fails on purpose.\n');
  const startMs = machineClock.nowMs();
  const toEpochMs = (ago: number): number => startMs - ago * MINUTE_MS;
  const day = parse(readFileSync(example('day.yml'), 'utf8')) as Day;
  const proxy = createServer(createFakeHosts(day, startMs)).listen(0, '127.0.0.1').unref();
  await once(proxy, 'listening');
  const proxyUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const directory = mkdtempSync(join(tmpdir(), 'tocsin-demo-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  for (const name of ['alertmanager.yml', 'oncall.yml', 'prometheus.yml', 'rules.yml']) {
    const text = readFileSync(example(name), 'utf8').replaceAll('DEMO_PROXY', proxyUrl);
    writeFileSync(join(directory, name), fillInDates(text, startMs));
  }
  // Start two minutes early, so that the first jump of the clock triggers the first evaluations right away.
  const clock = new LateClock((DAY_MINUTES + 2) * MINUTE_MS);
  return {
    clock,
    args: [
      `--config.file=${join(directory, 'alertmanager.yml')}`,
      `--oncall.file=${join(directory, 'oncall.yml')}`,
      `--evaluator.config.file=${join(directory, 'prometheus.yml')}`,
      `--storage.path=${join(directory, 'data')}`,
      ...['--metrics.retention=2d', '--metrics.out-of-order-window=2d', '--rules.no-data-grace=30d'],
      '--no-metrics.scrape-self',
      // Built-in alerts and warning logs would otherwise report each jump of the simulated clock as a problem.
      ...['--rules.system-alerts=none', '--log.level=error'],
    ],

    async backfillTimeline(timeline: Timeline): Promise<void> {
      const options = { matcherMode: 'fallback', onCallFile: join(directory, 'oncall.yml') } as const;
      const loaded = await loadConfig(join(directory, 'alertmanager.yml'), options);
      if (!loaded.ok) throw new Error("the demo's configuration is invalid");
      const events = await simulatePastWeeks(day.pastWeeks, loaded.config, startMs);
      // Without a start, the timeline would look as if its retention had deleted earlier events.
      const detail = { notifier: 'started', instance: 'demo' } as const;
      timeline.record({ atMs: events[0]?.atMs ?? startMs, kind: 'system', message: 'notifier demo started', detail });
      for (const event of events) timeline.record(event);
    },

    async backfillMetrics(metrics: RunningMetrics): Promise<RunningMetrics> {
      for (let ago = DAY_MINUTES; ago > 0; ago -= 60) {
        const hour = Array.from({ length: 60 }, (_, at) => ago - at);
        await metrics.write(
          hour.flatMap((at) => day.targets.flatMap((target) => buildScrapedSamples(target, at, toEpochMs(at)))),
        );
      }
      // The store marks query results as partial for times before its first real scrape, and a partial result never
      // resolves an alert. The backfilled data is complete, so clear that mark.
      const queryAll: RunningMetrics['queryAll'] = async (...query) => {
        const response = await metrics.queryAll(...query);
        if (response.kind !== 'done') return response;
        return { ...response, value: response.value.map((result) => result && { ...result, isPartial: false }) };
      };
      // Real scrapes show the present, in which a target is down. Keep that out of the simulated day's health checks.
      const summarizeTargets: RunningMetrics['summarizeTargets'] = async () => {
        const targets = await metrics.summarizeTargets();
        if (targets === null || clock.nowMs() >= startMs - MINUTE_MS) return targets;
        const scrapedAt = formatRfc3339Millis(clock.nowMs());
        return { total: targets.total, up: targets.total, down: 0, longestDown: [], scrapedAt };
      };
      return { ...metrics, queryAll, summarizeTargets };
    },

    async play(url: string, evaluator: RunningEvaluator, stopping: AbortSignal): Promise<void> {
      const moveTo = async (atMs: number): Promise<void> => {
        clock.moveTo(atMs);
        do {
          await sleep(machineClock, 5);
          stopping.throwIfAborted();
        } while (await isBusy(url, evaluator, clock.nowMs()));
      };
      const minutes = [...listSimulatedMinutes(day), -Infinity];
      const tenth = Math.ceil(minutes.length / 10);
      for (const [step, ago] of minutes.entries()) {
        if (step % tenth === 0) out(`  ${(step / tenth) * 10} %\n`);
        // The notifier mistakes a long clock jump for downtime, and pauses notifications until its next heartbeat.
        // Stop two seconds early, so that the second, short jump lets it resume.
        await moveTo(toEpochMs(ago) - 2_000);
        for (const action of day.actions) if (action.at === ago) await act(url, action, clock.nowMs());
        await moveTo(toEpochMs(ago));
      }
      await addOverride(url, startMs);
    },
  };
}

/** Returns a proxy handler that impersonates all scrape targets and receivers. */
function createFakeHosts({ targets }: Day, startMs: number): RequestListener {
  return (request, response) => {
    const target = targets.find(({ instance }) => instance === request.headers.host);
    const page = target && renderScrapeResponse(target, (startMs - machineClock.nowMs()) / MINUTE_MS);
    let body = request.url ?? '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      if (page === null) response.destroy();
      else if (body.includes('old-phone')) response.writeHead(404).end('topic not found');
      else if (body.includes('ntfy.example.org')) response.end('{"id":"demo","event":"message"}');
      else response.writeHead(200, { 'content-type': 'text/plain' }).end(page ?? 'ok');
    });
  };
}

/** Returns whether the notifier or evaluator is still working. A clock jump would make that work time out. */
async function isBusy(url: string, evaluator: RunningEvaluator, nowMs: number): Promise<boolean> {
  const { data } = JSON.parse((await evaluator.get('/api/v1/rules?exclude_alerts=true')).body) as { data: Rules };
  if (data.groups.some(({ lastEvaluation }) => Date.parse(lastEvaluation) < nowMs - MINUTE_MS)) return true;
  const { receivers } = await call<Receivers>(`${url}/api/tocsin/v1/receivers`);
  return receivers.some(({ integrations }) => integrations.some(({ waiting }) => waiting > 0));
}

async function act(url: string, { by, alertname, note, hours, repeat }: Action, nowMs: number): Promise<void> {
  if (hours === undefined) {
    const { groups } = await call<FiringGroups>(`${url}/api/tocsin/v1/groups?filter=alertname=${alertname}`);
    for (const { id } of groups) await call(`${url}/api/tocsin/v1/groups/${id}/acknowledgement`, { by, note });
    return;
  }
  const matchers = [{ name: 'alertname', value: alertname, isRegex: false }];
  const startMs = repeat === undefined ? nowMs : (new CronSchedule(repeat, 'UTC').findNextMs(nowMs) ?? nowMs);
  const times = { startsAt: new Date(startMs), endsAt: new Date(startMs + hours * 60 * MINUTE_MS) };
  const annotations = repeat === undefined ? {} : { [REPEAT]: repeat };
  await call(`${url}/api/v2/silences`, { matchers, ...times, createdBy: by, comment: note, annotations });
}

/** Has carol cover two of erin's days, so that the calendar shows a live override. */
async function addOverride(url: string, nowMs: number): Promise<void> {
  const from = new Date(nowMs + 2 * DAY_MINUTES * MINUTE_MS);
  from.setHours(9, 0, 0, 0);
  const people = { person: 'carol', insteadOf: 'erin', by: 'carol' };
  await call(`${url}/api/tocsin/v1/overrides`, {
    schedule: 'search',
    ...people,
    from,
    until: '2d',
    note: 'conference',
  });
}

async function call<Body>(url: string, body?: object): Promise<Body> {
  const post = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await (await fetch(url, post)).json()) as Body;
}

/** A clock that runs at normal speed, but behind the system clock until `moveTo` advances it. */
class LateClock implements Clock {
  /** For each pending timer, a function that reschedules the timer after the clock has jumped. */
  private readonly timers = new Set<() => void>();

  constructor(private lateMs: number) {}

  nowMs(): number {
    return machineClock.nowMs() - this.lateMs;
  }

  setTimer(delayMs: number, run: () => void): Timer {
    const dueMs = this.nowMs() + delayMs;
    let timer: Timer | undefined;
    const set = (): void => {
      timer?.cancel();
      timer = machineClock.setTimer(dueMs - this.nowMs(), () => this.timers.delete(set) && run());
    };
    this.timers.add(set);
    set();
    return { cancel: () => this.timers.delete(set) && timer?.cancel() };
  }

  /** Jumps forward to `atMs`, but never backward or past the real time. */
  moveTo(atMs: number): void {
    this.lateMs = Math.max(0, Math.min(this.lateMs, machineClock.nowMs() - atMs));
    for (const set of this.timers) set();
  }
}
