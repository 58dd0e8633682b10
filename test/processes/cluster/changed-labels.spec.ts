import { afterEach, describe, expect, it } from 'vitest';
import { Prometheus } from '../../support/prometheus';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startEvaluator, startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

describe('two evaluators that share a Redis', () => {
  it('end an alert with its old external labels once both have the new ones', async () => {
    const files = await started.add(new TempDirectory());
    const redis = await started.add(startRedis());
    const sink = await started.add(WebhookSink.start());
    const { url: datasourceUrl } = await started.add(Prometheus.start({}));
    const config = `
route: { receiver: team, group_by: [region], group_wait: 0s, group_interval: 1s }
receivers: [{ name: team, webhook_configs: [{ url: "${sink.url}" }] }]
`;
    await started.add(startNotifier({ config, redis }));
    const ruleFile = files.write(
      'rules.yml',
      'groups: [{ name: a, interval: 1s, rules: [{ alert: A, expr: vector(1) }] }]',
    );
    const setRegion = (region: string) =>
      files.write('prometheus.yml', `global: { external_labels: { region: ${region} } }`);
    const options = { ruleFile, datasourceUrl, redis, flags: [`--config.file=${setRegion('east')}`] };
    const evaluators = [await started.add(startEvaluator(options)), await started.add(startEvaluator(options))];
    await waitFor('the alert', () => sink.accepted.length === 1);

    setRegion('west');
    for (const { evaluatorUrl } of evaluators) await fetch(`${evaluatorUrl}/-/reload`, { method: 'POST' });
    await waitFor('the new alert, and the end of the old one', () => sink.accepted.length === 3);
    const sent = sink.accepted.map((arrival) => gist(arrival, 'region'));
    expect(sent.sort()).toEqual(['firing east', 'firing west', 'resolved east']);
  });
});
