import { mkdirSync, writeFileSync } from 'node:fs';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { createWorkload, type Targets } from '../comparison/notifier-workloads';
import { type Workload } from '../comparison/workload';
import { formatCount, scaleCount } from '../figures';
import { aSilence, batchesOf, type Sender, setEndsAt } from '../load';
import { cpuSecondsSince, MIB, settle, waitOutStartPause } from '../measure';
import { ALERT_LIFETIME_MS, BATCH, RESEND_DELAY_MS, withServer } from '../notifier-loads';
import { type Server, type Target } from '../target';
import { Company } from './company';
import { printConfig, TEMPLATE_FILE, TEMPLATES } from './company-config';
import { CompanyPresent } from './company-present';
import { CompanyReceivers } from './company-receivers';

const TEAMS = 100;

/** How often each step is repeated. Cheap steps need more repeats, because Linux counts CPU time in ticks of 10 ms. */
const REPEATS = { resend: 4, largeRead: 2, smallRead: 10, silence: 100 };

/** A server that runs the company's configuration. */
interface Installation {
  readonly present: CompanyPresent;
  readonly directory: TempDirectory;
  readonly receivers: CompanyReceivers;
  readonly server: Server;
  readonly sender: Sender;
}

/** Returns the workload of a company with many teams. A run fails if its notifications or responses are wrong. */
export function createCompanyWorkload(targets: Targets, scale: number): Workload {
  const teams = scaleCount(TEAMS, scale);
  const present = new CompanyPresent(new Company(teams));
  const alerts = `${formatCount(present.alerts.length)} alerts`;
  const figures = {
    arrival: { label: `Ingest and notify ${alerts}, CPU time`, unit: 'ms', goals: { tocsin: 0.5, redis: 0.5 } },
    resend: { label: `Re-send of ${alerts}, CPU time`, unit: 'ms', goals: { tocsin: 1, redis: 1 } },
    reload: { label: 'Reload with one new route, CPU time', unit: 'ms' },
    status: { label: 'First status request after a reload, CPU time', unit: 'ms' },
    allGroups: { label: 'List all alert groups, CPU time', unit: 'ms' },
    teamGroups: { label: "List one team's alert groups, CPU time", unit: 'ms' },
    silences: { label: `List ${formatCount(present.silences.length)} silences, CPU time`, unit: 'ms' },
    metrics: { label: 'Scrape `/metrics`, CPU time', unit: 'ms' },
    create: { label: 'Create a silence, CPU time', unit: 'ms' },
    expire: { label: 'Expire a silence, CPU time', unit: 'ms' },
    memory: { label: `Peak memory with ${teams} teams`, unit: 'MiB' },
  } as const;
  return createWorkload('company', targets, figures, (target) =>
    withInstallation(target, present, async (installation) => {
      const sends = await measureSends(installation);
      const readers = await measureReaders(installation);
      const reload = await measureReload(installation);
      const silences = await measureSilences(installation);
      // Neither a re-send nor the reload may have repeated a notification.
      await installation.receivers.expectNotifications();
      return { ...sends, ...readers, ...reload, ...silences, memory: installation.server.memory().peakBytes / MIB };
    }),
  );
}

async function withInstallation<T>(
  target: Target,
  present: CompanyPresent,
  measure: (installation: Installation) => Promise<T>,
): Promise<T> {
  const started = new Started();
  try {
    const receivers = await started.add(CompanyReceivers.start(present.listNotificationKeys()));
    const directory = await started.add(new TempDirectory());
    directory.write(TEMPLATE_FILE, TEMPLATES);
    mkdirSync(directory.file('data'));
    writeFileSync(directory.file('data/silences'), present.encodeSilences(Date.now()));
    const measureServer = async (server: Server, sender: Sender) => {
      await waitOutStartPause();
      await settle(server);
      return measure({ present, directory, receivers, server, sender });
    };
    return await withServer(target, printConfig(present.company.teams, receivers.url), measureServer, directory);
  } finally {
    await started.stopAll();
  }
}

async function measureSends({ present, receivers, server, sender }: Installation) {
  const endsAtMs = Date.now() + ALERT_LIFETIME_MS;
  const times = { startsAt: new Date().toISOString(), endsAt: new Date(endsAtMs).toISOString() };
  const alerts = present.alerts.map((alert) => ({ ...alert, ...times }));
  const batches = batchesOf(alerts, BATCH);
  const arrival = await measureCpuMs(server, 1, async () => {
    await sender.post(batches);
    await receivers.expectNotifications();
  });
  const resend = await measureCpuMs(server, REPEATS.resend, async (index) => {
    setEndsAt(batches, endsAtMs + (index + 1) * RESEND_DELAY_MS);
    await sender.post(batches);
    // Real re-sends are a minute apart, so a server must not get to combine their deferred work.
    await settle(server);
  });
  return { arrival, resend };
}

async function measureReaders({ present, server, sender }: Installation) {
  const { teams } = present.company;
  const teamFilter = encodeURIComponent(`team="${teams[0]}"`);
  const measureReads = async (repeats: number, read: () => Promise<unknown>) => {
    // Dashboards repeat their requests, so the first one, which fills the caches, doesn't count.
    await read();
    await settle(server);
    return measureCpuMs(server, repeats, read);
  };
  const alerts = present.alerts.length;
  return {
    allGroups: await measureReads(REPEATS.largeRead, () => expectAlerts(sender, '', alerts)),
    teamGroups: await measureReads(REPEATS.smallRead, () =>
      expectAlerts(sender, `?filter=${teamFilter}`, alerts / teams.length),
    ),
    silences: await measureReads(REPEATS.largeRead, () => expectSilences(sender, present.silences.length)),
    metrics: await measureReads(REPEATS.smallRead, () => sender.get('/metrics')),
  };
}

async function measureReload({ present, directory, receivers, server, sender }: Installation) {
  const retiredName = 'RetiredAlert';
  directory.write('alertmanager.yml', printConfig(present.company.teams, receivers.url, [retiredName]));
  const reload = await measureCpuMs(server, 1, () => sender.request('POST', '/-/reload'));
  const status = await measureCpuMs(server, 1, async () => {
    const { body } = await sender.get('/api/v2/status');
    if (!body.includes(retiredName)) throw new Error('the reload did not add the route');
  });
  return { reload, status };
}

/** Creates silences with the matchers of expired ones, as a repeated deployment does, and expires them again. */
async function measureSilences({ present, server, sender }: Installation) {
  const silences = present.silences.slice(-REPEATS.silence).map(({ matchers }) => aSilence(matchers, Date.now()));
  const ids: string[] = [];
  const create = await measureCpuMs(server, silences.length, async (index) => {
    ids.push(...(await sender.silence([silences[index]!])));
  });
  const expire = await measureCpuMs(server, ids.length, (index) =>
    sender.request('DELETE', `/api/v2/silence/${ids[index]}`),
  );
  await expectSilences(sender, present.silences.length + silences.length);
  return { create, expire };
}

/** Repeats a step and returns its mean CPU time, including the work that the server does after it has responded. */
async function measureCpuMs(
  server: Server,
  repeats: number,
  step: (index: number) => Promise<unknown>,
): Promise<number> {
  const before = server.cpu();
  for (let index = 0; index < repeats; index++) await step(index);
  await settle(server);
  return (1000 * cpuSecondsSince(server, before)) / repeats;
}

async function expectAlerts(sender: Sender, query: string, expected: number): Promise<void> {
  const { body } = await sender.get(`/api/v2/alerts/groups${query}`);
  const groups = JSON.parse(body.toString()) as { alerts: { fingerprint: string }[] }[];
  const { size } = new Set(groups.flatMap(({ alerts }) => alerts.map(({ fingerprint }) => fingerprint)));
  if (size !== expected) throw new Error(`the API lists ${size} alerts instead of ${expected}`);
}

async function expectSilences(sender: Sender, expected: number): Promise<void> {
  const { body } = await sender.get('/api/v2/silences');
  const { length } = JSON.parse(body.toString()) as unknown[];
  if (length !== expected) throw new Error(`the API lists ${length} silences instead of ${expected}`);
}
