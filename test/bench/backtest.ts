import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { promisify } from 'node:util';
import { randomFrom } from '../support/random';
import { type PastAlert, RecordedNotifier } from '../support/recorded-notifier';
import { TempDirectory } from '../support/temp-directory';
import { PROGRAM } from '../support/tocsin';
import type { BenchRun } from './bench-case';
import { readChildCpuSeconds } from './commands';
import type { CaseResult } from './report';

const MINUTE_MS = 60_000;
const WEEK_MS = 7 * 24 * 60 * MINUTE_MS;

/** One alert in this many fires throughout the week. The others fire for up to an hour. */
const LASTING_EVERY = 50;

const ON_CALL = `
people:
  alice: { contacts: [{ webhook: 'http://pager.example.org/alice' }] }
  bob: { contacts: [{ webhook: 'http://pager.example.org/bob' }] }
schedules:
  primary:
    location: Europe/Berlin
    rotations: [{ people: [alice, bob], start: 2026-01-05 09:00 }]
escalation_policies:
  pager:
    steps:
      - { notify: [schedule: primary] }
      - { after: 10m, notify: [person: alice, person: bob] }
`;

/** Each alert has a group of its own. A third of them page, and the others go to a chat. */
const buildConfig = (groupWait: string): string => `
route:
  receiver: chat
  group_by: [alertname, instance]
  group_wait: ${groupWait}
  routes: [{ matchers: [severity="critical"], receiver: pager }]
receivers:
  - { name: chat, webhook_configs: [{ url: 'http://chat.example.org/' }] }
  - { name: pager }
`;

/** Measures `tocsin backtest` for one week, against a stand-in for the notifier's API. */
export const backtest: BenchRun = async ({ options, progress }) => {
  const directory = new TempDirectory();
  try {
    mkdirSync(directory.file('base'));
    directory.write('base/alertmanager.yml', buildConfig('30s'));
    directory.write('alertmanager.yml', buildConfig('1m'));
    for (const name of ['oncall.yml', 'base/oncall.yml']) directory.write(name, ON_CALL);
    const results: CaseResult[] = [];
    for (const count of options.alerts ?? [10_000]) {
      const name = `a week with ${count} alerts`;
      progress(name);
      const byTarget = new Map([['tocsin', { 'CPU s': await measureCpuSeconds(count, directory) }]]);
      results.push({ name, byTarget, ...(count === 10_000 && { goals: { value: { 'CPU s': 60 } } }) });
    }
    return results;
  } finally {
    await directory.stop();
  }
};

async function measureCpuSeconds(count: number, directory: TempDirectory): Promise<number> {
  const fromMs = Date.now() - WEEK_MS;
  const notifier = await RecordedNotifier.start(fromMs, buildWeek(count, fromMs));
  try {
    const command = [PROGRAM, 'backtest', '--base=base', '--oncall.file=oncall.yml', `--notifier.url=${notifier.url}`];
    const script = '"$@" > /dev/null && times';
    const { stdout } = await promisify(execFile)('sh', ['-c', script, 'sh', ...command], { cwd: directory.path });
    return readChildCpuSeconds(stdout);
  } finally {
    await notifier.stop();
  }
}

/** Returns the alerts of a week. Someone acknowledges half of the critical ones after two minutes. */
function buildWeek(count: number, fromMs: number): PastAlert[] {
  const random = randomFrom(1);
  return Array.from({ length: count }, (_, index): PastAlert => {
    const severity = index % 3 === 0 ? 'critical' : 'warning';
    const labels = { alertname: `Alert${index % 40}`, instance: `host${index}`, severity };
    const isLasting = index % LASTING_EVERY === 0;
    const startsAtMs = fromMs + random.integer(0, isLasting ? 5 * MINUTE_MS : WEEK_MS - 60 * MINUTE_MS);
    const endsAtMs = isLasting ? fromMs + WEEK_MS : startsAtMs + random.integer(3, 60) * MINUTE_MS;
    const acknowledgement = { atMs: startsAtMs + 2 * MINUTE_MS, by: 'alice', note: '' };
    return { labels, startsAtMs, endsAtMs, ...(index % 6 === 0 && { acknowledgement }) };
  });
}
