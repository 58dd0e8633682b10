import { mkdirSync, writeFileSync } from 'node:fs';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { Prometheus } from '../prometheus';
import { type Random } from '../random';
import { type Started, type Stoppable } from '../started';
import { TempDirectory } from '../temp-directory';
import { startEvaluator } from '../tocsin';
import { sleep, waitFor } from '../wait-for';
import { AlertSink } from './alert-sink';
import {
  alertHistories,
  differences,
  hasReached,
  isRepeatedWhileFailing,
  missedEvaluations,
  seriesHistories,
} from './compare';
import { groupFile, GROUPS } from './rule-groups';
import { fileWithPhase, phaseInPrometheus } from './same-phase';
import { SeriesFeed } from './series-feed';

const EXTERNAL_LABELS = { cluster: 'test' };
const RECEIVE = '--web.enable-remote-write-receiver';

export interface BothOptions {
  readonly random: Random;
  /** How long both evaluate, ms. */
  readonly durationMs: number;
  /** The store that Tocsin's evaluator queries and writes to. */
  readonly store: Stoppable & { readonly url: string };
}

/** Differences, one line each. */
export interface Outcome {
  /** Evaluations that one of them missed. Their consequences are not compared. */
  readonly missed: readonly string[];
  readonly series: readonly string[];
  readonly alerts: readonly string[];
  /** Samples and alerts that were compared. */
  readonly compared: { readonly samples: number; readonly alerts: number };
}

/**
 * A real Prometheus and Tocsin's evaluator run the same rules at the same times with the same data, each with its own store.
 * Their samples and alerts are recorded and compared exactly.
 */
export async function bothEvaluate(started: Started, { random, durationMs, store }: BothOptions): Promise<Outcome> {
  const [theirSeries, ourSeries] = [await started.add(RemoteStore.start()), await started.add(RemoteStore.start())];
  const [theirAlerts, ourAlerts] = [await started.add(AlertSink.start()), await started.add(AlertSink.start())];
  const directory = await started.add(new TempDirectory());
  mkdirSync(directory.file('theirs'));
  mkdirSync(directory.file('ours'));
  const files = GROUPS.map((group) => {
    const theirs = `${directory.file('theirs')}/${group.name}.yml`;
    const ours = fileWithPhase(directory.file('ours'), group, phaseInPrometheus(theirs, group));
    for (const file of [theirs, ours]) writeFileSync(file, groupFile(group));
    return { theirs, ours };
  });

  const prometheus = await started.add(
    Prometheus.start({
      ruleFiles: files.map(({ theirs }) => theirs),
      alertmanagers: [theirAlerts.address],
      externalLabels: EXTERNAL_LABELS,
      remoteWrite: [
        {
          url: theirSeries.url,
          queue_config: { batch_send_deadline: '500ms', max_shards: 1 },
          write_relabel_configs: [{ source_labels: ['__name__'], regex: 'ALERTS.*|.*:.*', action: 'keep' }],
        },
      ],
      flags: [RECEIVE],
    }),
  );
  const config = {
    global: { external_labels: EXTERNAL_LABELS },
    rule_files: files.map(({ ours }) => ours),
    alerting: { alertmanagers: [{ static_configs: [{ targets: [ourAlerts.address] }] }] },
    remote_write: [
      // Without external labels, as in the storage of Prometheus.
      { url: `${store.url}/api/v1/write`, write_relabel_configs: [{ regex: 'cluster', action: 'labeldrop' }] },
      { url: ourSeries.url },
    ],
  };
  await started.add(
    startEvaluator({
      datasourceUrl: store.url,
      flags: [
        `--config.file=${directory.write('tocsin.yml', JSON.stringify(config))}`,
        '--rules.alert.resend-delay=1s',
        // Prometheus has no system alerts.
        '--rules.system-alerts=none',
        // Its alerts resolve when their series end. This is the way back that docs/reference/compatibility.md names.
        '--rules.on-no-data=resolve',
      ],
    }),
  );

  // Alerts that are active from the first evaluation on would have different start times. And Prometheus writes no
  // ALERTS before it has restored its state, after two evaluations.
  await sleep(3 * Math.max(...GROUPS.map(({ intervalMs }) => intervalMs)));
  const fromMs = Date.now();
  const feed = new SeriesFeed([prometheus.url, store.url], random);
  await feed.start();
  await started.add(feed);
  await sleep(durationMs);
  const toMs = Date.now();
  // When samples of some seconds later have arrived, all earlier ones have, too.
  await waitFor(
    'all samples of both',
    () => [theirSeries, ourSeries].every((series) => hasReached(series, toMs + 4_000)),
    { limitMs: 60_000 },
  );

  const unread = [...theirSeries.problems, ...ourSeries.problems];
  if (unread.length > 0) throw new AggregateError(unread, 'requests that could not be read');
  const missed = [theirSeries, ourSeries].flatMap((series) => missedEvaluations(series, { fromMs, toMs }));
  const span = { fromMs, toMs, missed };
  const theirs = seriesHistories(theirSeries, span);
  const theirMessages = alertHistories(theirAlerts, span);
  return {
    missed: missed.map(({ group, atMs }) => `${group.name} ${new Date(atMs).toISOString()}`),
    series: differences(theirs, seriesHistories(ourSeries, span)),
    alerts: differences(theirMessages, alertHistories(ourAlerts, span), isRepeatedWhileFailing),
    compared: { samples: lengthOf(theirs), alerts: lengthOf(theirMessages) },
  };
}

function lengthOf(histories: ReadonlyMap<string, readonly string[]>): number {
  return [...histories.values()].reduce((sum, { length }) => sum + length, 0);
}
