import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeServer, tocsin } from '../testing/fake-server';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-simulate-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const config = `
route:
  receiver: everybody
  group_by: [alertname]
  routes: [{matchers: [severity="critical"], receiver: pager, group_wait: 10s}]
receivers:
  - {name: everybody, webhook_configs: [{url: "http://127.0.0.1:1/"}]}
  - {name: pager, webhook_configs: [{url: "http://127.0.0.1:1/"}]}
`;

const scenario = 'start: 2026-01-05T12:00:00Z\nduration: 1m\nalerts:\n  - labels: {alertname: a, severity: critical}\n';

describe('tocsin simulate', () => {
  beforeEach(() => void vi.stubEnv('TZ', 'America/New_York'));
  afterEach(() => void vi.unstubAllEnvs());

  async function simulate(text: string, ...flags: string[]): Promise<string[]> {
    write('alertmanager.yml', config);
    const file = write('scenario.yml', `config: alertmanager.yml\n${text}`);
    const { code, out, err } = await tocsin('simulate', file, ...flags);
    expect([code, err]).toEqual([0, '']);
    return out.trimEnd().split('\n');
  }

  it("prints one line for each notification, in the user's time zone, without a server", async () => {
    expect(await simulate(scenario)).toEqual(['Mon 2026-01-05 07:00:10 UTC-05  +10s  pager by webhook  firing: a']);
  });

  it('leaves out the clock without `start`, and names alerts by the labels in which they differ', async () => {
    const alerts = `
alerts:
  - { labels: { alertname: Slow, cluster: eu, host: db1 }, endsAt: 20m }
  - { labels: { alertname: Slow, cluster: eu, host: db2 }, at: 2m, endsAt: 12m }`;
    expect(await simulate(alerts)).toEqual([
      '+30s     everybody by webhook  firing: Slow (db1)',
      '+5m30s   everybody by webhook  firing, with new alerts: Slow (db1, db2)',
      '+15m30s  everybody by webhook  still firing: Slow (db1); resolved: Slow (db2)',
      '+20m30s  everybody by webhook  resolved: Slow (db1)',
    ]);
  });

  it('shows which of two alerts was sent if the other one is silenced', async () => {
    const alerts = `
alerts: [{ labels: { alertname: Slow, cluster: eu } }, { labels: { alertname: Slow, cluster: us } }]
silences: [{ matchers: [cluster="eu"] }]`;
    expect(await simulate(alerts)).toEqual(['+30s  everybody by webhook  firing: Slow (us)']);
  });

  it('shortens a long list of alerts', async () => {
    const alerts = Array.from({ length: 12 }, (_, index) => ({ labels: { alertname: 'Slow', host: `db${index}` } }));
    expect(await simulate(`alerts: ${JSON.stringify(alerts)}`)).toEqual([
      '+30s  everybody by webhook  firing: Slow (db0, db1, db2, db3, db4, and 7 more)',
    ]);
  });

  it('says page and update, and keeps the released values in JSON', async () => {
    const onCall = `
people: { alice: { contacts: [{ ntfy: alice }] } }
escalation_policies: { pager: { steps: [{ notify: [person: alice] }] } }`;
    const flag = `--oncall.file=${write('oncall.yml', onCall)}`;
    const night = 'alerts: [labels: { alertname: a, severity: critical }]\nacknowledgements: [{ by: alice, at: 2m }]';
    expect(await simulate(night, flag)).toEqual([
      '+10s  pager by webhook          firing: a',
      '+10s  alice by ntfy     page    firing: a',
      // A plain webhook is told nothing about acknowledgements.
      '+2m   alice by ntfy     update  acknowledged: a',
    ]);
    const json = (await simulate(night, flag, '--output=json')).join('');
    expect(json).toMatch(/"loudness": "call".*"loudness": "quiet"/);
    expect(json).toMatch(/"calledAtMs": \d+/);
  });

  it('adds labels, group keys, fingerprints, and the timeline with --verbose', async () => {
    expect((await simulate(scenario, '--verbose')).slice(0, 9)).toEqual([
      'From Mon 2026-01-05 07:00:00 UTC-05 to Mon 2026-01-05 07:01:00 UTC-05',
      '',
      'Notifications',
      '  Mon 2026-01-05 07:00:10 UTC-05  +10s  pager/webhook/0  firing: first notification',
      '    group     {}/{severity="critical"}:{alertname="a"}',
      expect.stringMatching(/^ {4}firing {4}\{alertname="a", severity="critical"\} {2}[0-9a-f]{16}$/),
      '',
      'Timeline',
      expect.stringMatching(/^TIME +KIND +EVENT$/),
    ]);
  });

  it('adds the settings of --extensions.file, and replaces variables', async () => {
    const file = write('alertmanager.yml', config.replace('receiver: pager,', 'receiver: "${TOCSIN_TEST_PAGER}",'));
    const extensions = write('tocsin.yml', 'routes: [{receiver: pager, resolved_wait: 5s}]');
    const resolved = scenario.replace('1m', '5m').replace('critical}', 'critical}\n    endsAt: 1m');
    vi.stubEnv('TOCSIN_TEST_PAGER', 'pager');
    const flags = [`--config.file=${file}`, `--extensions.file=${extensions}`, '--config.expand-env'];
    const { out, err } = await tocsin('simulate', ...flags, write('scenario.yml', resolved));
    expect(err).toBe('');
    expect(out).toMatch(/\+1m5s {2}pager by webhook {2}resolved/);
  });

  it('rejects --extensions.file without a configuration', async () => {
    const { code, err } = await tocsin('simulate', '--extensions.file=tocsin.yml', write('scenario.yml', scenario));
    expect([code, err]).toEqual([1, 'tocsin: error: --extensions.file needs a configuration: add --config.file\n']);
  });

  it('runs on a notifier if no configuration is named', async () => {
    const notifier = await FakeServer.start();
    notifier.responses = {
      'POST /api/tocsin/v1/simulate': { start: '2026-01-05T12:00:00Z', end: '', notifications: [], events: [] },
    };
    const { out } = await notifier.tocsin('simulate', write('scenario.yml', scenario));
    notifier.stop();
    expect(JSON.parse(notifier.requests[0]?.body ?? '')).toEqual({
      start: '2026-01-05T12:00:00Z',
      duration: '1m',
      alerts: [{ labels: { alertname: 'a', severity: 'critical' } }],
    });
    expect(out).toContain('No notifications.');
  });

  it('reports errors of the file with their place', async () => {
    const { code, err } = await tocsin('simulate', write('scenario.yml', 'alerts:\n  - label: {a: b}\n'));
    expect(code).toBe(1);
    expect(err).toContain('scenario.yml:2:5: labels: ');
    expect(err).toContain('scenario.yml:2:5: label: ');
  });
});
