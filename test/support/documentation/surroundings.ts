import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { freePort } from '@tocsin/common/testing/free-port';
import { SMTPServer } from 'smtp-server';
import { Alertmanager } from '../alertmanager';
import { RunningProcess } from '../process';
import { type PastAlert, RecordedNotifier } from '../recorded-notifier';
import { startOwnRedis } from '../redis';
import type { Started } from '../started';
import { TempDirectory } from '../temp-directory';
import { waitFor } from '../wait-for';
import type { StandIn } from './reader';

/** The servers that the documentation expects its reader to have. */
export interface Surroundings {
  readonly standIns: readonly StandIn[];
  /** The emails that have arrived, with their headers. */
  readonly emails: readonly string[];
}

const NODE_METRICS = 'node_filesystem_avail_bytes{mountpoint="/"} 60\nnode_filesystem_size_bytes{mountpoint="/"} 100\n';

export async function startSurroundings(started: Started): Promise<Surroundings> {
  const [web, prometheus, sentinel] = [await freePort(), await freePort(), await freePort()];

  // This server stands in for a node exporter, ntfy, and every other receiver that takes HTTP.
  const webServer = createServer(({ url }, response) => {
    if (url === '/') response.setHeader('content-type', 'application/json').end('{"id":"1","event":"message"}');
    else response.setHeader('content-type', 'text/plain').end(url === '/metrics' ? NODE_METRICS : 'ok');
  }).listen(web, '127.0.0.1');
  await started.add({ stop: async () => webServer.close() });
  const mail = await startMailServer(started);

  const redis = new URL((await started.add(startOwnRedis(['--requirepass', 'PASSWORD']))).url).port;
  const directory = await started.add(new TempDirectory());
  const spawn = async (ready: string, command: string, ...args: string[]) => {
    const server = await started.add(RunningProcess.spawn({ command, args, cwd: directory.path }));
    await waitFor(command, () => server.output.includes(ready));
  };
  const watch = `sentinel monitor tocsin 127.0.0.1 ${redis} 1\nsentinel auth-pass tocsin PASSWORD\n`;
  const sentinelFile = directory.write(
    'sentinel.conf',
    `bind 127.0.0.1\nport ${sentinel}\nrequirepass PASSWORD\n${watch}`,
  );
  await spawn('+monitor', 'redis-server', sentinelFile, '--sentinel');
  directory.write('prometheus.yml', '');
  await spawn(
    'Server is ready',
    'prometheus',
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=127.0.0.1:${prometheus}`,
  );

  const alertmanager = await started.add(Alertmanager.start('route: { receiver: db }\nreceivers: [{ name: db }]'));

  const lastWeek = await started.add(RecordedNotifier.start(0, listFullDisks()));
  const teamWeek = await started.add(RecordedNotifier.start(0, listFullDisks().map(assignToDatabaseTeam)));
  const lastMonth = await started.add(RecordedNotifier.start(0, listPagesOfMonth()));

  const standIns: StandIn[] = [
    [/(?<=tocsin backtest --base=deployed --notifier\.url=)http:\/\/tocsin:9093/g, teamWeek.url],
    [/(?<=tocsin backtest .*--notifier\.url=)http:\/\/tocsin:9093/g, lastWeek.url],
    [/(?<=tocsin report .*--notifier\.url=)http:\/\/tocsin:9093/g, lastMonth.url],
    [/(?<=--alertmanager\.url=)http:\/\/alertmanager:9093/g, alertmanager.url],
    [/localhost:9100/g, `127.0.0.1:${web}`],
    [/https:\/\/(hooks\.slack\.com|hooks\.example\.com|hc-ping\.com)/g, `http://127.0.0.1:${web}`],
    ['  smtp_from: alerts@example.com\n', `  smtp_from: alerts@example.com\n  ntfy_api_url: http://127.0.0.1:${web}\n`],
    ...mail.standIns,
    [/(localhost|prometheus):9090|victoria-metrics:8428/g, `127.0.0.1:${prometheus}`],
    ['https://tocsin.example.org', 'http://localhost'],
    ['tocsin-1:6379', `127.0.0.1:${redis}`],
    [/tocsin-\d:26379/g, `127.0.0.1:${sentinel}`],
    ['redis-cli ', `redis-cli -e -p ${redis} -a PASSWORD `],
    // Planned maintenance must be in the future.
    [/(?<=(start|end)(=|: ))2030-/g, `${new Date().getUTCFullYear() + 2}-`],
    // Only so that the test need not wait for minutes.
    [/^tocsin (status|shadow report)$/gm, 'tocsin $1 || [ $? = 4 ]'],
    ['_interval: 15s', '_interval: 2s'],
    ['route:\n  receiver: me\n', 'route:\n  receiver: me\n  group_wait: 1s\n  group_interval: 3s\n'],
  ];
  return { standIns, emails: mail.emails };
}

/** Starts the mail server that stands in for `smtp.example.com`. */
export async function startMailServer(started: Started): Promise<Surroundings> {
  const emails: string[] = [];
  const smtp = await freePort();
  const mailServer = new SMTPServer({
    disabledCommands: ['STARTTLS'],
    disableReverseLookup: true,
    authOptional: true,
    onAuth: ({ username }, _, done) => done(null, { user: username }),
    onData: (stream, _, done) => void text(stream).then((email) => done(void emails.push(email))),
  });
  mailServer.listen(smtp, '127.0.0.1');
  await started.add({ stop: async () => mailServer.close() });
  return { standIns: [['smtp.example.com:587', `127.0.0.1:${smtp}\n  smtp_require_tls: false`]], emails };
}

/** Returns the week that the guide backtests. Only the disk of `db1` was really a problem. */
function listFullDisks(): PastAlert[] {
  const disks = [
    { instance: 'dev1', daysAgo: 5, hour: 14 },
    { instance: 'dev2', daysAgo: 4, hour: 1 },
    { instance: 'db1', daysAgo: 3, hour: 3 },
    { instance: 'web1', daysAgo: 2, hour: 11 },
  ];
  return disks.map(({ instance, daysAgo, hour }) => {
    const startsAtMs = new Date(Date.now() - daysAgo * 86_400_000).setUTCHours(hour, 2, 0, 0);
    const acknowledgement = { atMs: startsAtMs + 240_000, by: 'bob', note: 'disk was full' };
    const times = { startsAtMs, pagedAtMs: startsAtMs + 30_000, endsAtMs: startsAtMs + 1_200_000 };
    const labels = { alertname: 'DiskFull', instance, severity: 'critical' };
    return { labels, ...times, ...(instance === 'db1' && { acknowledgement }) };
  });
}

/** Returns the alert with the label and the receiver that it has in `docs/teams.md`. */
function assignToDatabaseTeam(alert: PastAlert): PastAlert {
  return { ...alert, labels: { ...alert.labels, team: 'db' }, receiver: 'db-pager' };
}

/**
 * Returns the month that the guide reports on. The hours are in UTC. The reader is in Berlin, where daylight saving time
 * must not move any of them into or out of the night.
 */
function listPagesOfMonth(): PastAlert[] {
  const pages = [
    { alertname: 'HighCpu', person: 'alice', daysAgo: 25, hour: 1, minutes: 2 },
    { alertname: 'HighCpu', person: 'alice', daysAgo: 25, hour: 4, minutes: 3 },
    { alertname: 'HighCpu', person: 'alice', daysAgo: 23, hour: 23, minutes: 4, acknowledgedAfter: 2 },
    { alertname: 'HighCpu', person: 'bob', daysAgo: 18, hour: 14, minutes: 5 },
    { alertname: 'HighCpu', person: 'bob', daysAgo: 16, hour: 5, minutes: 7 },
    { alertname: 'HighCpu', person: 'alice', daysAgo: 9, hour: 11, minutes: 9 },
    { alertname: 'BackupFailed', person: 'alice', daysAgo: 8, hour: 5, minutes: 90, acknowledgedAfter: 38 },
    { alertname: 'BackupFailed', person: 'bob', daysAgo: 3, hour: 9, minutes: 60, acknowledgedAfter: 4 },
  ];
  return pages.map(({ alertname, person, daysAgo, hour, minutes, acknowledgedAfter }) => {
    const startsAtMs = new Date(Date.now() - daysAgo * 86_400_000).setUTCHours(hour, 0, 0, 0);
    const times = { startsAtMs, pagedAtMs: startsAtMs + 30_000, endsAtMs: startsAtMs + minutes * 60_000 };
    const alert = { labels: { alertname }, person, ...times };
    if (acknowledgedAfter === undefined) return alert;
    return { ...alert, acknowledgement: { atMs: times.pagedAtMs + acknowledgedAfter * 60_000, by: person, note: '' } };
  });
}
