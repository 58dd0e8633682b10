import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SituationTargets } from '../../support/no-data/situation-targets';
import { RECORDING_RULES, type Situation, SITUATIONS, TWIN_SITUATIONS } from '../../support/no-data/situations';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const ALL = [...SITUATIONS, ...TWIN_SITUATIONS];
const LOOKBACK = '--query.lookback-delta=30s';

/** The time before the event. It fills the longest range of the rules. */
const WARM_UP_MS = 70_000;

/** The time after the event. By then, the old samples have left every range and the lookback. */
const WATCH_MS = 125_000;

const ALERTING_RULES = ALL.map(({ name, expr }) => ({ alert: name, expr: expr.replaceAll('JOB', `job="${name}"`) }));

function toRuleFile(name: string, rules: readonly object[]): string {
  return JSON.stringify({ groups: [{ name, interval: '5s', rules }] });
}

function toNotifierConfig({ url }: WebhookSink): string {
  return `route: { receiver: hook, group_by: ['...'], group_wait: 0s, group_interval: 3s }
receivers: [{ name: hook, webhook_configs: [{ url: '${url}' }] }]`;
}

/** Returns the names of the alerts that a receiver was notified of with this status. */
function listNotified(sink: WebhookSink, status: 'firing' | 'resolved', sinceMs = 0): ReadonlySet<string> {
  const alerts = sink.arrivals.filter(({ atMs }) => atMs >= sinceMs).flatMap(({ body }) => body.alerts);
  return new Set(alerts.filter((alert) => alert.status === status).map(({ labels }) => labels['alertname']!));
}

const started = new Started();
afterAll(() => started.stopAll());

const SOURCES = ['Prometheus as the datasource', 'the built-in scraper'] as const;

/** The alerts that were notified as resolved after the event. */
const resolvedBySource = new Map<string, ReadonlySet<string>>();

/** The alerts that have left the results of Prometheus's own rules after the event. */
const resolvedByPrometheus = new Set<string>();

/** Plays all situations at the same time, in about four minutes. */
beforeAll(async () => {
  const targets = await started.add(SituationTargets.start(ALL));
  const directory = await started.add(new TempDirectory());
  const alertsFile = directory.write('alerts.yml', toRuleFile('situations', ALERTING_RULES));
  const ruleFiles = [alertsFile, directory.write('recorded.yml', toRuleFile('recorded', RECORDING_RULES))];
  const writeScraperConfig = () =>
    directory.write('own.yml', JSON.stringify({ rule_files: ruleFiles, scrape_configs: targets.listScrapeConfigs() }));

  const flags = ['--web.enable-lifecycle', '--web.enable-remote-write-receiver', LOOKBACK];
  const prometheus = await started.add(
    Prometheus.start({ scrapeConfigs: targets.listScrapeConfigs(), ruleFiles, flags }),
  );
  const sinks = await Promise.all(SOURCES.map(() => started.add(WebhookSink.start())));
  const querying = { config: toNotifierConfig(sinks[0]!), ruleFile: alertsFile, datasourceUrl: prometheus.url };
  await started.add(startStandalone(querying));
  const scrapingFlags = [`--evaluator.config.file=${writeScraperConfig()}`, LOOKBACK];
  const scraping = await started.add(startStandalone({ config: toNotifierConfig(sinks[1]!), flags: scrapingFlags }));
  targets.startRemoteWrite([prometheus.url, scraping.evaluatorUrl]);

  await sleep(WARM_UP_MS);
  const listNotFired = () => sinks.flatMap((sink) => ALL.filter(({ name }) => !listNotified(sink, 'firing').has(name)));
  await waitFor(
    () => `all alerts to fire, including ${listNotFired().map(({ name }) => name)}`,
    () => listNotFired().length === 0,
  );

  const eventAtMs = Date.now();
  targets.beginEvent();
  writeScraperConfig();
  await prometheus.reload(targets.listScrapeConfigs());
  const reloaded = await fetch(`${scraping.evaluatorUrl}/-/reload`, { method: 'POST' });
  expect(reloaded.status).toBe(200);

  while (Date.now() < eventAtMs + WATCH_MS) {
    await sleep(2_000);
    const response = await fetch(`${prometheus.url}/api/v1/alerts`);
    const { data } = (await response.json()) as { data: { alerts: { labels: Record<string, string> }[] } };
    const firing = new Set(data.alerts.map(({ labels }) => labels['alertname']));
    for (const { name } of ALL) if (!firing.has(name)) resolvedByPrometheus.add(name);
  }
  for (const [at, source] of SOURCES.entries())
    resolvedBySource.set(source, listNotified(sinks[at]!, 'resolved', eventAtMs));
}, 600_000);

/** Returns the names of the situations in which an alert was held although its problem is over, or resolved although it goes on. */
function listMistakes(situations: readonly Situation[], resolved: ReadonlySet<string>): string[] {
  return situations.filter(({ name, isOver }) => resolved.has(name) !== isOver).map(({ name }) => name);
}

const OVER = SITUATIONS.filter(({ isOver }) => isOver);
const GOING_ON = SITUATIONS.filter(({ isOver }) => !isOver);

it('Prometheus resolves the alert in every situation with missing data, even if the problem goes on', () => {
  expect(ALL.map(({ name }) => name).filter((name) => !resolvedByPrometheus.has(name))).toEqual([]);
});

describe.each(SOURCES)('with %s, Tocsin', (source) => {
  const listWrong = (situations: readonly Situation[]) => listMistakes(situations, resolvedBySource.get(source)!);

  it('holds at most 2 of 29 alerts whose problem is over', () => {
    const held = listWrong(OVER);
    console.info(`With ${source}, ${held.length} of ${OVER.length} alerts were held: ${held.join(', ')}`);
    expect(OVER).toHaveLength(29);
    expect(held.length).toBeLessThanOrEqual(2);
  });

  it('resolves at most 6 of 23 alerts whose problem goes on', () => {
    const resolved = listWrong(GOING_ON);
    console.info(
      `With ${source}, ${resolved.length} of ${GOING_ON.length} alerts resolved falsely: ${resolved.join(', ')}`,
    );
    expect(GOING_ON).toHaveLength(23);
    expect(resolved.length).toBeLessThanOrEqual(6);
  });

  it('is wrong only in the situations that the documentation gives up', () => {
    expect(listWrong(ALL.filter(({ isGivenUp }) => !isGivenUp))).toEqual([]);
  });
});
