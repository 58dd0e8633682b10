import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from '../testing/fake-server';

let folder: string;
let datasource: FakeServer;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-replay-'));
  datasource = await FakeServer.start('', 'datasource.url');
  const result = [{ metric: { job: 'a', replica: 'r1' }, value: [0, '1'] }];
  datasource.responses['POST /api/v1/query'] = { status: 'success', data: { resultType: 'vector', result } };
});
afterEach(() => {
  datasource.stop();
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

/** Replays one evaluation of the rules `Shown` and `Hidden`. */
function replay(notifierConfig: string, ...flags: string[]) {
  write('rules.yml', 'groups: [{name: g, rules: [{alert: Shown, expr: up}, {alert: Hidden, expr: up > 0}]}]');
  const config = write(
    'prometheus.yml',
    `
global: {external_labels: {cluster: eu}}
rule_files: [rules.yml]
alerting:
  alert_relabel_configs:
    - {action: labeldrop, regex: replica}
    - {action: drop, source_labels: [alertname], regex: Hidden}
`,
  );
  // The time of the evaluation within the minute depends on the path of the rule file, which is random.
  const period = ['--dry-run', '--from=2026-01-05T12:00:00Z', '--to=2026-01-05T12:00:59.999Z'];
  const notifierFile = write('alertmanager.yml', notifierConfig);
  const files = [`--config.file=${config}`, `--notifier.config.file=${notifierFile}`];
  return datasource.tocsin('rules', 'replay', ...period, ...files, ...flags);
}

describe('tocsin rules replay', () => {
  const notifierConfig =
    'route: {receiver: chat, group_wait: 0s}\nreceivers: [{name: chat, webhook_configs: [{url: "http://127.0.0.1:1/"}]}]';

  it('shows the alerts, and the notifications after alert_relabel_configs', async () => {
    const { code, out, err } = await replay(notifierConfig, '--verbose');
    expect({ code, err }).toEqual({ code: 0, err: expect.stringMatching(/^tocsin: hint: tocsin backtest .*\n$/) });
    const [alerts = '', notifications = ''] = out.split('\n\nFrom ');
    expect(alerts).toContain('firing  {alertname="Hidden", job="a", replica="r1"}');
    expect(alerts).toContain('firing  {alertname="Shown", job="a", replica="r1"}');
    expect(notifications).toContain('firing    {alertname="Shown", cluster="eu", job="a"}');
    expect(notifications).not.toContain('Hidden');
  });

  it('prints one line for each notification by default', async () => {
    const { out } = await replay(notifierConfig);
    expect(out).toMatch(/\n\nNotifications\n\w{3} 2026-01-0\d [\d:]{8} {2}\+\w+ {2}chat by webhook {2}firing: Shown\n/);
  });

  it('returns alerts and notifications as one JSON value', async () => {
    const { out } = await replay(notifierConfig, '--output=json');
    expect(JSON.parse(out)).toMatchObject({
      episodes: [{ labels: { alertname: 'Shown' } }, { labels: { alertname: 'Hidden' } }],
      simulation: { notifications: [{ receiver: 'chat' }] },
    });
  });

  it('reports an invalid alertmanager.yml before it queries anything', async () => {
    const { code, err } = await replay('route: {receiver: nobody}\nreceivers: [{name: chat}]');
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('undefined receiver "nobody"') });
    expect(datasource.requests).toEqual([]);
  });
});
