import { writeFileSync } from 'node:fs';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { timestamp, varint, type WireField, wireFile } from '@tocsin/common/protobuf/testing/wire-bytes';
import { labelHash } from '@tocsin/labels/label-hash';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { gist } from '../support/webhook-sink';
import { NOON_MS, NotifierRun } from './support/notifier-run';
import { SimulatedCluster } from './support/simulated-cluster';

/** The first minutes after an import from Alertmanager, while Prometheus resends its alerts one at a time. */

const HOUR_MS = 3_600_000;

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: pager, group_by: [team], group_wait: 10s, group_interval: 1m }
inhibit_rules: [{ source_matchers: [alertname=Source], target_matchers: [alertname=Inhibited] }]
receivers: [{ name: pager, webhook_configs: [{ url: '${url}' }] }]
`;

const toLabels = (alertname: string) => ({ alertname, team: alertname === 'Source' ? 'net' : 'db' });

/** Returns the storage directory of an Alertmanager that has notified `A` and `B` in one group, and `Source` in another. */
async function writeAlertmanagerFiles(nowMs: number): Promise<string> {
  const toEntry = (team: string, names: readonly string[]): WireField[] => {
    const receiver: WireField[] = [
      [1, 'pager'],
      [2, 'webhook'],
    ];
    const firing = names.map((name): WireField => [6, varint(BigInt(`0x${labelHash(toLabels(name))}`))]);
    return [
      [1, [[1, `{}:{team="${team}"}`], [2, receiver], [5, timestamp(nowMs - 60_000)], ...firing]],
      [2, timestamp(nowMs + HOUR_MS)],
    ];
  };
  const directory = await started.add(new TempDirectory());
  writeFileSync(directory.file('nflog'), wireFile([toEntry('db', ['A', 'B']), toEntry('net', ['Source'])]));
  return directory.path;
}

/** Starts a notifier that imports those files at noon. The functions take the seconds since then. */
async function cutOver() {
  const run = await NotifierRun.start(started, config, { storagePath: await writeAlertmanagerFiles(NOON_MS) });
  const { notifier } = run;
  const passTo = (seconds: number) => notifier.passTo(NOON_MS + seconds * 1_000);
  const post = async (seconds: number, name: string, startsAtMs: number, endsAtMs: number) => {
    await passTo(seconds);
    await notifier.post([{ labels: toLabels(name), startsAtMs, endsAtMs }]);
  };
  return {
    run,
    passTo,
    resend: (seconds: number, name: string) => post(seconds, name, NOON_MS - HOUR_MS, NOON_MS + HOUR_MS),
    fire: (seconds: number, name: string) => post(seconds, name, NOON_MS + seconds * 1_000, NOON_MS + HOUR_MS),
    resolve: (seconds: number, name: string) => post(seconds, name, NOON_MS - HOUR_MS, NOON_MS + seconds * 1_000),
  };
}

describe('the hold after an import from Alertmanager', () => {
  it('sends nothing for incomplete groups, or for an alert that arrives before the one that inhibits it', async () => {
    const { run, resend, passTo } = await cutOver();
    await resend(1, 'Inhibited');
    await resend(30, 'A');
    await resend(100, 'B');
    await resend(125, 'Source');
    await passTo(240);
    expect(run.notifications).toEqual([]);
  });

  it('notifies of an older alert that Alertmanager had not notified when it ends, and explains the wait', async () => {
    const { run, resend, passTo } = await cutOver();
    for (const name of ['A', 'B', 'Missed']) await resend(3, name);
    const { out } = await tocsin('explain', 'Missed', `--notifier.url=${run.notifier.url}`);
    expect(out.replace(/\s+/g, ' ')).toContain('in 2m27s (alerts that began before the import from Alertmanager are');
    await passTo(160);
    expect(run.notifications).toEqual(['150s firing A, B, Missed']);
  });

  it('notifies of a new alert in a held group within group_wait, and invents no notification later', async () => {
    const { run, resend, fire, passTo } = await cutOver();
    await resend(1, 'Inhibited');
    await resend(1, 'A');
    await fire(15, 'New');
    await resend(100, 'B');
    await resend(120, 'Source');
    await passTo(240);
    expect(run.notifications).toEqual(['21s firing A, New']);
  });

  it("does not hold back the heartbeat of a dead man's switch", async () => {
    const { run, resend, passTo } = await cutOver();
    await resend(1, 'Inhibited');
    await resend(15, 'Watchdog');
    await passTo(60);
    expect(run.notifications).toEqual(['21s firing Watchdog']);
  });

  it('does not lose an older alert that the notification of a new one leaves out', async () => {
    const { run, resend, fire, passTo } = await cutOver();
    await resend(1, 'Missed');
    await fire(15, 'New');
    await passTo(160);
    expect(run.notifications).toEqual(['21s firing New', '150s firing Missed, New']);
  });

  it('does not resolve a group whose older alerts have not arrived yet', async () => {
    const { run, resend, fire, resolve, passTo } = await cutOver();
    await fire(1, 'New');
    await resolve(20, 'New');
    for (const name of ['A', 'B']) await resend(120, name);
    await passTo(160);
    expect(run.notifications).toEqual(['11s firing New', '150s firing A, B; resolved New']);
  });

  it('sends the resolution of an older alert when it ends', async () => {
    const { run, resend, resolve, passTo } = await cutOver();
    await resolve(1, 'A');
    await resend(120, 'B');
    await passTo(160);
    expect(run.notifications).toEqual(['150s firing B; resolved A']);
  });

  it.each([
    ['continues after a quick restart', 35, '150s firing Missed'],
    ['starts over after downtime', 600, '750s firing Missed'],
  ])('%s', async (_, restartSeconds, notification) => {
    const { run, resend, passTo } = await cutOver();
    await passTo(30);
    await run.notifier.halt();
    await passTo(restartSeconds);
    await run.notifier.start();
    await resend(restartSeconds, 'Missed');
    await passTo(restartSeconds + 160);
    expect(run.notifications).toEqual([notification]);
  });

  it('does not return after downtime that begins later', async () => {
    const { run, resend, passTo } = await cutOver();
    await passTo(160);
    await run.notifier.halt();
    await passTo(600);
    await run.notifier.start();
    await resend(600, 'Missed');
    expect(run.notifications).toEqual(['600s firing Missed']);
  });

  it('applies on a notifier that did not import anything', async () => {
    const cluster = await started.add(SimulatedCluster.start(config, { graceMs: 30_000 }));
    const [importer, other] = cluster.notifiers;
    const nowMs = cluster.clock.nowMs();
    const storagePath = await writeAlertmanagerFiles(nowMs);
    await cluster.during(importer!.halt());
    await cluster.during(importer!.resume(cluster.place, { storagePath }));
    await cluster.during(importer!.halt());
    const toAlert = (name: string, startsAtMs: number) =>
      anAlert(toLabels(name), { startsAtMs, endsAtMs: nowMs + HOUR_MS });
    const alerts = [toAlert('Inhibited', nowMs - HOUR_MS), toAlert('New', cluster.clock.nowMs())];
    await cluster.during(postAlerts(other!.url, alerts));
    await cluster.until('a notification', () => cluster.sink.accepted.length > 0);
    expect(cluster.sink.accepted.map((arrival) => gist(arrival))).toEqual(['firing New']);
  });
});
