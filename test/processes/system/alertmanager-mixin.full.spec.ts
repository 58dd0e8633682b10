import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type Situation, SITUATIONS } from '../../in-process/support/monitored-situations';
import { ScrapedMinutes } from '../../in-process/support/scraped-minutes';
import { missingPrograms } from '../../support/missing-programs';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

/** Alertmanager's own alerts and dashboard, from its Go module, on the metrics of notifiers. */

const ALERTMANAGER = 'github.com/prometheus/alertmanager@v0.35.1';
const JSONNET = 'github.com/google/go-jsonnet/cmd/jsonnet@v0.22.0';

const noGo = missingPrograms('go');

const go = (...args: readonly string[]) => execFileSync('go', args, { encoding: 'utf8', cwd: '/' });

/** Returns the directory of the mixin. */
function downloadMixin(): string {
  const { Dir } = JSON.parse(go('mod', 'download', '-json', ALERTMANAGER)) as { Dir: string };
  return `${Dir}/doc/alertmanager-mixin`;
}

/** Its rules for targets with the job `alertmanager`, as JSON. */
function renderAlerts(mixin: string): string {
  const parts = `(import '${mixin}/config.libsonnet') + (import '${mixin}/alerts.libsonnet')`;
  return go('run', JSONNET, '-e', `(${parts}).prometheusAlerts`);
}

const NO_RECEIVERS = 'route: { receiver: none }\nreceivers: [{ name: none }]\n';

/** A notifier that is killed and started again eight times in eight minutes. */
const crashes: Situation = async (started, job) => {
  const history = new ScrapedMinutes(job);
  const notifier = await started.add(startNotifier({ config: NO_RECEIVERS }));
  let startTime = '';
  for (let minute = 0; minute < 9; minute++) {
    const page = await (await fetch(`${notifier.url}/metrics`)).text();
    history.add({ a: page });
    [startTime = ''] = /^process_start_time_seconds .*$/m.exec(page) ?? [];
    // Start times are whole seconds.
    await waitFor('another second', () => Date.now() / 1_000 > Number(startTime.split(' ')[1]) + 1);
    await notifier.kill();
    await notifier.restart();
  }
  // The alert needs five more minutes.
  for (let minute = 0; minute < 5; minute++) history.add({ a: await (await fetch(`${notifier.url}/metrics`)).text() });
  return history;
};

const failing = ['AlertmanagerFailedToSendAlerts', 'AlertmanagerClusterFailedToSendAlerts'];

/** `AlertmanagerClusterFailedPeers` is the only one that cannot fire: others take over the work of a failed notifier. */
const ALERTS: Record<keyof typeof SITUATIONS, readonly string[]> = {
  'normal operation': [],
  'a receiver that rejects notifications': failing,
  'a receiver that is unavailable': failing,
  'a template with an error': [],
  'an invalid configuration': ['AlertmanagerFailedReload'],
  'a notifier that is down': ['AlertmanagerClusterDown'],
  'two notifiers that do not know each other': ['AlertmanagerMembersInconsistent', 'AlertmanagerConfigInconsistent'],
  'a cluster': [],
  'a cluster without Redis': [],
};

describe.skipIf(noGo !== '')(`Alertmanager's mixin${noGo}`, () => {
  const started = new Started();
  let directory: TempDirectory;
  let mixin: string;
  let rules: string;

  beforeAll(() => {
    directory = new TempDirectory();
    mixin = downloadMixin();
    rules = directory.write('alertmanager.json', renderAlerts(mixin));
  }, 300_000);
  afterEach(() => started.stopAll());
  afterAll(() => directory.stop());

  it.each(Object.entries(SITUATIONS))('has the right alerts for %s', async (name, situation) => {
    const history = await situation(started, 'alertmanager');
    expect(await history.test(rules, ALERTS[name as keyof typeof SITUATIONS])).toContain('SUCCESS');
  });

  it('has the right alert for a notifier that crashes again and again', async () => {
    const history = await crashes(started, 'alertmanager');
    expect(await history.test(rules, ['AlertmanagerClusterCrashlooping'])).toContain('SUCCESS');
  });

  it('has a dashboard whose metrics exist', async () => {
    const notifier = await started.add(startNotifier({ config: NO_RECEIVERS }));
    const page = await (await fetch(`${notifier.url}/metrics`)).text();
    const source = readFileSync(`${mixin}/dashboards/overview.libsonnet`, 'utf8');
    const names = new Set(Array.from(source.matchAll(/alertmanager_[a-z_]+/g), ([name]) => name));
    expect(names.size).toBeGreaterThan(5);
    expect([...names].filter((name) => !page.includes(`\n${name}{`))).toEqual([]);
  });
});
