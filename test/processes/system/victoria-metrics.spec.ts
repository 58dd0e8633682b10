import { afterAll, describe, expect, it } from 'vitest';
import { randomFrom } from '../../support/random';
import { AlertSink } from '../../support/rule-differential/alert-sink';
import { SeriesFeed } from '../../support/rule-differential/series-feed';
import { Started } from '../../support/started';
import { startEvaluator } from '../../support/tocsin';
import { VictoriaMetrics } from '../../support/victoria-metrics';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

const RULES = `
groups:
  - name: store
    interval: 1s
    rules:
      - { record: 'job:limit:double', expr: 'limit * 2' }
      - { alert: Doubled, expr: 'job:limit:double > 200', for: 2s, annotations: { value: '{{ $value }}' } }
`;

async function query(url: string, expression: string): Promise<Record<string, string>[]> {
  const response = await fetch(`${url}/api/v1/query?query=${encodeURIComponent(expression)}`);
  const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
  return data.result.map(({ metric }) => metric);
}

describe('rules', () => {
  /** Evaluations are not compared one by one: VictoriaMetrics returns a new series only some seconds after it was
   *  written. */
  it('can query VictoriaMetrics, including series that they have written there', async () => {
    const store = await started.add(VictoriaMetrics.start());
    const sink = await started.add(AlertSink.start());
    const feed = new SeriesFeed([store.url], randomFrom(1));
    await feed.start();
    await started.add(feed);
    await started.add(
      startEvaluator({
        rules: RULES,
        datasourceUrl: store.url,
        flags: [`--remote-write.url=${store.url}/api/v1/write`, `--notifier.url=http://${sink.address}`],
      }),
    );
    // One alert may fire before the other.
    const sent = (job: string) => sink.alerts.find(({ labels }) => labels['job'] === job);
    for (const job of ['a', 'b']) {
      const { labels, annotations } = await waitFor(`the alert of ${job}`, () => sent(job), { limitMs: 60_000 });
      expect([labels, annotations]).toEqual([{ alertname: 'Doubled', job }, { value: '240' }]);
    }
    const firing = await waitFor('ALERTS to be there', async () => {
      const found = await query(store.url, 'ALERTS{alertstate="firing"}');
      return found.length === 2 && found;
    });
    expect(firing).toContainEqual({ __name__: 'ALERTS', alertname: 'Doubled', alertstate: 'firing', job: 'a' });
  });
});
