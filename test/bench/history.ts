import { randomBytes } from 'node:crypto';
import { loadavg } from 'node:os';
import type { Report } from '@tocsin/api/report';
import type { History, TimelinePage } from '@tocsin/api/timeline';
import { MIB } from '@tocsin/common/byte-units';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { machineClock } from '@tocsin/common/time/clock';
import { DAY_MS } from '@tocsin/common/time/units';
import { toAuditEvent } from '@tocsin/notifier/admin/audit/audit-entry';
import { openAuditStore } from '@tocsin/notifier/admin/audit/audit.store';
import { openEventLog } from '@tocsin/notifier/storage/timeline/open-event-log.store';
import { openBackend } from '@tocsin/state/instance/backend';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { getHeapMib } from '../support/heap-share';
import { type RedisEndpoint, startOwnRedis } from '../support/redis';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { startNotifier, type Tocsin } from '../support/tocsin';
import { sleep } from '../support/wait-for';
import type { BenchContext, BenchRun } from './bench-case';
import { Company, COMPANY_TEAMS } from './company/company';
import { CompanyPast } from './company/company-past';
import { batchesOf, Sender } from './load';
import type { CaseResult, Values } from './report';
import { SinkProcess } from './sink-process';

const RETENTION_MS = 35 * DAY_MS;
const BATCHES_PER_WRITE = 1_500;
const READERS = 30;
const AUDIT_ENTRIES = 500_000;

/** A start with history may take this many times the time and heap of one without, because both vary between runs. */
const START_TOLERANCE = 1.25;

/** Records the values of one case, and its goals. */
type AddResult = (name: string, values: Values, goals?: Values) => void;

/** Fills 35 days of a company's history, and measures a notifier on it: alone and with Redis, or as `--only` says. */
export const history: BenchRun = async (context) => {
  const { only, redis } = context.options;
  const results: CaseResult[] = [];
  for (const storage of only ?? (redis ? ['redis'] : ['disk', 'redis'])) {
    const add: AddResult = (name, values, goals) => {
      const rounded = Object.entries({ ...values, load: loadavg()[0] ?? 0 }).map(
        ([key, value]) => [key, Math.round(value)] as const,
      );
      const byTarget = new Map([['tocsin', Object.fromEntries(rounded)]]);
      results.push({ name: `${storage}: ${name}`, byTarget, ...(goals && { goals: { value: goals } }) });
      context.progress(`${storage}: ${name} ${JSON.stringify(byTarget.get('tocsin'))}`);
    };
    const started = new Started();
    await measureStorage(context, storage === 'redis', started, add).finally(() => started.stopAll());
  }
  return results;
};

async function measureStorage(
  { options }: BenchContext,
  hasRedis: boolean,
  started: Started,
  add: AddResult,
): Promise<void> {
  const sink = await started.add(SinkProcess.start());
  const redis = hasRedis ? await started.add(startOwnRedis(['--appendonly', 'no', '--maxmemory', '1gb'])) : null;
  let startGoals: Values | undefined;
  const start = async (name: string, directory: TempDirectory, endpoint: RedisEndpoint | null): Promise<Tocsin> => {
    const startMs = performance.now();
    const notifier = await started.add(
      startNotifier({
        ...toNotifierOptions(directory, sink.url, options.memoryMib),
        ...(endpoint && { redis: endpoint }),
      }),
    );
    const times = { ms: performance.now() - startMs, 'CPU ms': 1_000 * notifier.process.cpuSeconds() };
    const metrics = await (await fetch(`${notifier.url}/metrics`)).text();
    const heapMib = Number(/^nodejs_heap_size_used_bytes (\S+)/m.exec(metrics)?.[1]) / MIB;
    add(name, { ...times, 'heap MiB': heapMib, 'RSS MiB': notifier.process.memory().rssBytes / MIB }, startGoals);
    startGoals ??= { ms: START_TOLERANCE * times.ms, 'heap MiB': START_TOLERANCE * heapMib };
    return notifier;
  };
  const empty = await start('start without history', new TempDirectory(), redis && { ...redis, prefix: 'empty' });
  await empty.kill();

  const directory = await started.add(new TempDirectory());
  const company = new Company(Math.ceil(COMPANY_TEAMS * options.scale));
  const past = new CompanyPast(company, Date.now() - RETENTION_MS);
  add('35 days', await fill(past, directory, redis), { 'days missing': 0, 'audit entries missing': 0 });
  const notifier = await start('start with history', directory, redis);
  const sender = new Sender(notifier.url, options.connections);
  await started.add({ stop: () => sender.close() });
  const firing = past.listFiring().sort((a, b) => b.startsAtMs - a.startsAtMs);
  const posted = firing.map(({ labels, annotations, startsAtMs }) => ({
    labels,
    annotations,
    startsAt: new Date(startsAtMs).toISOString(),
    endsAt: daysAgo(-1),
  }));
  await sender.post(batchesOf(posted, 64));
  const recent = firing.find(({ startsAtMs }) => startsAtMs < Date.now() - DAY_MS / 2)!;
  await measureQueries(notifier, company.teams[0]!, recent.fingerprint, add);
  add(`${READERS} readers and a report`, await measureCrowd(notifier, company, sender, sink), {
    'slowest page ms': 1_000,
    'rejected requests': 0,
  });
}

/** Only the probes are notified. The on-call file makes a report count pages. */
function toNotifierOptions(directory: TempDirectory, sinkUrl: string, memoryMib: number) {
  const probes = { matchers: ['alertname=Probe'], receiver: 'sink', group_by: ['instance'], group_wait: '0s' };
  const receivers = [{ name: 'none' }, { name: 'sink', webhook_configs: [{ url: sinkUrl }] }];
  const onCall = JSON.stringify({ people: { alice: { contacts: [{ webhook: sinkUrl }] } } });
  return {
    directory,
    config: JSON.stringify({ route: { receiver: 'none', group_by: ['team'], routes: [probes] }, receivers }),
    flags: [`--oncall.file=${directory.write('oncall.yml', onCall)}`],
    env: { NODE_OPTIONS: `--max-old-space-size=${getHeapMib('notifier', memoryMib)}` },
  };
}

/** Stores the past with the notifier's own code and default limits. Each silence also gets an audit entry. */
async function fill(past: CompanyPast, directory: TempDirectory, redis: RedisEndpoint | null): Promise<Values> {
  const place = { redisUrl: redis?.url ?? null, redisPrefix: redis?.prefix ?? '', storagePath: directory.file('data') };
  const clock = new FakeClock(0);
  const backend = { ...(await openBackend({ ...place, clock: machineClock, log: nullLog })), clock };
  const unreadable = new UnreadableRows(nullLog);
  const timeline = openEventLog(
    backend,
    'timeline',
    { retentionMs: RETENTION_MS, maxBytes: null, givesWay: true },
    unreadable,
  );
  const audit = openAuditStore(backend, RETENTION_MS, unreadable);
  const writes: Promise<void>[] = [];
  let events = 0;
  let entries = 0;
  for (const batch of past.play(Date.now())) {
    const { atMs, kind, message, detail } = batch.at(-1)!;
    clock.set(atMs);
    writes.push(timeline.append(batch));
    events += batch.length;
    if (kind === 'silence' && detail) {
      const change = {
        login: detail.createdBy,
        via: 'token',
        action: 'silence.create',
        id: detail.id,
        summary: message,
      } as const;
      writes.push(audit.append([toAuditEvent(change, atMs, randomBytes(9).toString('base64url'))]));
      entries++;
    }
    // A store reads the clock a moment after the call.
    await Promise.resolve();
    if (writes.length < BATCHES_PER_WRITE) continue;
    await Promise.all(writes.splice(0));
    await Promise.all(
      [timeline, audit].map(async (log) => {
        for (let hasMore = true; hasMore;) hasMore = await log.maintain(atMs);
      }),
    );
  }
  await Promise.all(writes);
  const [usage, auditUsage] = await Promise.all([timeline.readUsage(Date.now()), audit.readUsage(Date.now())]);
  await backend.close();
  const auditCapacity = (entries * auditUsage.maxBytes) / auditUsage.bytes;
  return {
    events,
    MiB: usage.bytes / MIB,
    'days that fit': usage.capacityMs / DAY_MS,
    'days missing': Math.ceil((RETENTION_MS - usage.capacityMs) / DAY_MS),
    'audit entries that fit': auditCapacity,
    'audit entries missing': Math.max(0, AUDIT_ENTRIES - auditCapacity),
  };
}

async function measureQueries(notifier: Tocsin, team: string, fingerprint: string, add: AddResult): Promise<void> {
  const measure = async <Body>(
    name: string,
    path: string,
    goalMs: number,
    count: (body: Body) => number,
  ): Promise<void> => {
    const startMs = performance.now();
    const cpuSeconds = notifier.process.cpuSeconds();
    const found = count(await read<Body>(notifier, path));
    if (found === 0) throw new Error(`GET ${path}: found nothing`);
    add(
      name,
      { ms: performance.now() - startMs, 'CPU ms': 1_000 * (notifier.process.cpuSeconds() - cpuSeconds), found },
      { ms: goalMs },
    );
  };
  await measure<TimelinePage>(
    'story of a recent alert',
    `timeline?fingerprint=${fingerprint}&lastFiring=true&limit=500`,
    200,
    ({ events }) => events.length,
  );
  await measure<History>("one team's last day", toHistoryPath(team, 0), 500, ({ total }) => total);
  await measure<History>("one team's day three weeks ago", toHistoryPath(team, 21), 2_000, ({ total }) => total);
  await measure<Report>('report of 28 days', 'report', 40_000, ({ total }) => total.pages);
}

/** Sends one page after another, and other requests, until the readers and the report are done. */
async function measureCrowd(notifier: Tocsin, company: Company, sender: Sender, sink: SinkProcess): Promise<Values> {
  const paths = Array.from({ length: READERS }, (_, at) =>
    toHistoryPath(company.pick(company.teams), at % 5 === 0 ? 21 : 0),
  );
  const crowd = { isDone: false };
  const reading = Promise.allSettled([...paths, 'report'].map((path) => read(notifier, path))).finally(
    () => (crowd.isDone = true),
  );
  let slowestMs = 0;
  let rejected = 0;
  for (let probe = 0; !crowd.isDone; probe++) {
    const postedAtMs = Date.now();
    await sender.post(
      batchesOf(
        [{ labels: { alertname: 'Probe', instance: `probe${probe}` }, annotations: {}, endsAt: daysAgo(-1) }],
        1,
      ),
    );
    await sink.waitForCount(1, 60_000);
    for (const [, atMs] of await sink.take()) slowestMs = Math.max(slowestMs, atMs - postedAtMs);
    for (const path of ['/metrics', '/api/v2/silences']) {
      const response = await fetch(notifier.url + path);
      await response.arrayBuffer();
      if (!response.ok) rejected++;
    }
    await sleep(500);
  }
  rejected += (await reading).filter(({ status }) => status === 'rejected').length;
  return {
    'slowest page ms': slowestMs,
    'rejected requests': rejected,
    'peak MiB': notifier.process.memory().peakBytes / MIB,
  };
}

function toHistoryPath(team: string, endDaysAgo: number): string {
  const query = new URLSearchParams({ filter: `{team="${team}"}`, from: daysAgo(endDaysAgo + 1), limit: '300' });
  if (endDaysAgo > 0) query.set('to', daysAgo(endDaysAgo));
  return `timeline/history?${query}`;
}

function daysAgo(days: number): string {
  return new Date(Date.now() - days * DAY_MS).toISOString();
}

async function read<Body>({ url }: Tocsin, path: string): Promise<Body> {
  const response = await fetch(`${url}/api/tocsin/v1/${path}`);
  if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${await response.text()}`);
  const body = (await response.json()) as Body & Partial<Pick<Report, 'shortenedBy'> & Pick<History, 'shortenedToMs'>>;
  if (body.shortenedBy ?? body.shortenedToMs) throw new Error(`GET ${path}: covers only a part of its period`);
  return body;
}
