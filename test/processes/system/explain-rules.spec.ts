// cspell:ignore lenght Percen
import { tocsin as runCommand } from '@tocsin/cli/testing/fake-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Exporter } from '../../support/exporter';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone, type Tocsin } from '../../support/tocsin';

const config = `
route: { receiver: none, routes: [{ matchers: [team="shop"], receiver: shop }] }
receivers: [{ name: none }, { name: shop }]
inhibit_rules: [{ source_matchers: [alertname="Summed"], target_matchers: [alertname="Inhibited"], equal: [pod] }]
`;
const rules = `groups:
  - name: g
    interval: 1s
    rules:
      - { alert: Misspelled, expr: queue_lenght > 50 }
      - { alert: WrongJob, expr: 'queue_length{job="apps"} > 50' }
      - { alert: ShortRange, expr: 'rate(queue_length[500ms]) > 50' }
      - { alert: Mismatch, expr: disk_used / queue_length > 0.9 }
      - { alert: Percent, expr: disk_used > 90 }
      - { alert: Flapping, expr: vector(time() % 4) < 2, for: 1m }
      - { alert: Dropped, expr: vector(1) }
      - { alert: Summed, expr: sum(errors) > 1 }
      - { alert: Replaced, expr: errors > 1, labels: { team: web } }
      - { alert: Relabeled, expr: errors > 1 }
      - { alert: EmptyTemplate, expr: queue_length > 1, labels: { team: '{{ $labels.owner }}' } }
      - { alert: NeverHadTeam, expr: sum(queue_length) > 1 }
      - { alert: Inhibited, expr: errors > 1 }
      - { alert: Silenced, expr: sum by (team) (errors) > 1 }
      - { alert: ValueInLabel, expr: vector(time()), for: 1m, labels: { now: '{{ $value }}' } }
      - { alert: Hot, expr: temperature > 30 }
`;

const started = new Started();
let tocsin: Tocsin;
let sensor: Exporter;

beforeAll(async () => {
  const app = await started.add(Exporter.start());
  sensor = await started.add(Exporter.start());
  app.set('queue_length', 80);
  app.set('disk_used{device="sda"}', 0.95);
  app.set('errors{team="shop",pod="a",code="500"}', 9);
  sensor.set('temperature', 40);
  const directory = new TempDirectory();
  const prometheusYml = directory.write(
    'prometheus.yml',
    `global: { scrape_interval: 1s }
alerting:
  alert_relabel_configs:
    - { action: drop, source_labels: [alertname], regex: Dropped }
    - { source_labels: [alertname], regex: Relabeled, target_label: team, replacement: web }
scrape_configs:
  - job_name: app
    static_configs: [{ targets: ['${app.address}'] }]
    metric_relabel_configs: [{ action: labeldrop, regex: pod }]
  - { job_name: sensors, static_configs: [{ targets: ['${sensor.address}'], labels: { instance: room1 } }] }
  - { job_name: office, static_configs: [{ targets: ['127.0.0.1:1'], labels: { instance: printer } }] }
`,
  );
  tocsin = await started.add(
    startStandalone({ config, rules, directory, flags: [`--evaluator.config.file=${prometheusYml}`] }),
  );
});
afterAll(() => started.stopAll());

/** Polls the first sentence that `tocsin explain` prints after the alert's name. */
function pollExplanation(...args: string[]) {
  const explain = async (): Promise<string> => {
    const { out, err } = await runCommand('explain', ...args, `--notifier.url=${tocsin.url}`);
    return /^\S+(?:\{.*?\})?: (.*?\.)(?: [A-Z]|$)/m.exec(out)?.[1] ?? out + err;
  };
  return expect.poll(explain, { timeout: 40_000, interval: 300 });
}

describe('the first sentence of tocsin explain', () => {
  it.each([
    [
      'Misspelled',
      /^Not firing, but its rule has no data: there is no metric queue_lenght, but there is queue_length\.$/,
    ],
    ['WrongJob', /: queue_length exists, but not with job="apps"; there is app\.$/],
    ['ShortRange', /because the range of queue_length\[500ms\] is too short/],
    ['Mismatch', /because no series on the two sides of "\/" have the same labels \(they differ in device\)\.$/],
    ['Percent', /; the value is now 0\.95, threshold 90\.$/],
    ['Flapping', /it was pending \d+ times within \w+, never for longer than [23]s \(for 1m\)\.$/],
    ['Dropped', /, but alert_relabel_configs drops it\.$/],
    [
      'Summed',
      /not routed to shop: that route needs team="shop", and sum\(…\) in the alert's rule drops the label team\.$/,
    ],
    ['Replaced', /needs team="shop", and the alert's rule replaces the metric's label with team="web"\.$/],
    ['Relabeled', /needs team="shop", and alert_relabel_configs changes team from "shop" to "web"\.$/],
    ['EmptyTemplate', /has no label team .*; the rule sets team to \{\{ \$labels.owner }}, which is empty\.$/],
    ['NeverHadTeam', /the alert has no label team \(routes need team="shop"\)\.$/],
    [
      'Inhibited',
      /both alerts lack the label pod, .*; the metric_relabel_configs of job app drop the label pod if a metric has it\.$/,
    ],
    ['ValueInLabel', /ts rule puts \$value into the label now, so each new value restarts the "for" duration\.$/],
    ['Percen', /the evaluator has no rule Percen, but it has Percent\.$/],
  ])('names the mistake in the rule %s', async (name, expected) => {
    await pollExplanation(name).toMatch(expected);
  });

  it('names the aggregation that keeps a silence from matching', async () => {
    await runCommand('silence', 'add', 'Silenced', 'code=500', '--comment=known', `--notifier.url=${tocsin.url}`);
    await pollExplanation('Silenced').toMatch(
      /not silenced: .* needs code="500", and sum by \(team\) in the alert's rule/,
    );
  });

  it('names a target that went down after the alert had resolved, but not for an earlier time', async () => {
    await pollExplanation('Hot').toMatch(/^Firing since/);
    sensor.set('temperature', 20);
    await pollExplanation('Hot').toMatch(/^Resolved at/);
    const beforeOutage = new Date().toISOString();
    await sensor.stop();
    await pollExplanation('Hot').toMatch(/: target room1 is down, so there is no series temperature\.$/);
    await pollExplanation('Hot', `--at=${beforeOutage}`).toMatch(/^Resolved at/);
  });

  it('names a rule file that was edited but not reloaded, and then the reload that failed', async () => {
    tocsin.writeRules(`${rules}      - { alert: New, expr: up == }\n`);
    await pollExplanation('New').toMatch(/rules\.yml was edited at \S+, but not reloaded, so the configuration from/);
    await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' });
    await pollExplanation('New').toMatch(/^The reload at \S+ failed \(\S*rules\.yml: ?21:.+\), so the configuration/);
  });
});
