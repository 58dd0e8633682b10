import { describe, expect, it } from 'vitest';
import { buildTargets } from './target-labels';
import { scrapeConfig } from './testing/scrape-configs';

const group = (targets: readonly string[], labels = {}) => ({
  targets: targets.map((address) => ({ __address__: address })),
  labels,
});

describe('buildTargets', () => {
  it.each([
    ['gives a target its job and address', '', ['a:1'], {}, 'http://a:1/metrics', { instance: 'a:1', job: 'node' }],
    ['adds no port', '', ['a'], {}, 'http://a/metrics', { instance: 'a', job: 'node' }],
    [
      'keeps the labels of the group',
      '',
      ['a:1'],
      { job: 'web', zone: 'x', __meta_zone: 'y', __tmp: 'z', empty: '' },
      'http://a:1/metrics',
      { instance: 'a:1', job: 'web', zone: 'x' },
    ],
    [
      'scrapes as the labels say',
      'scheme: https, metrics_path: /x',
      ['a:1'],
      { __scheme__: 'http', __metrics_path__: 'y/ü?', __param_q: 'a b' },
      'http://a:1/y/%C3%BC%3F?q=a+b',
      { instance: 'a:1', job: 'node' },
    ],
    [
      'sends parameters, of which labels replace the first value',
      "params: {'match[]': [a, b], module: [http]}, relabel_configs: [{target_label: __param_module, replacement: tcp}]",
      ['a:1'],
      {},
      'http://a:1/metrics?match%5B%5D=a&match%5B%5D=b&module=tcp',
      { instance: 'a:1', job: 'node' },
    ],
    [
      'moves a probed address to a parameter',
      `metrics_path: /probe, relabel_configs: [
        {source_labels: [__address__], target_label: __param_target},
        {source_labels: [__param_target], target_label: instance},
        {target_label: __address__, replacement: 'exporter:9115'}]`,
      ['https://example.test/'],
      {},
      'http://exporter:9115/probe?target=https%3A%2F%2Fexample.test%2F',
      { instance: 'https://example.test/', job: 'node' },
    ],
    [
      'relabels with the labels of discovery',
      'relabel_configs: [{source_labels: [__meta_zone, job], target_label: place}]',
      ['a:1'],
      { __meta_zone: 'x' },
      'http://a:1/metrics',
      { instance: 'a:1', job: 'node', place: 'x;node' },
    ],
  ])('%s', (_, settings, addresses, labels, url, expected) => {
    const { active, dropped, problems } = buildTargets([group(addresses, labels)], scrapeConfig(settings));
    expect(active.map((target) => [target.url, target.labels])).toEqual([[url, expected]]);
    expect([dropped, problems]).toEqual([[], []]);
  });

  it('shows the labels before relabeling', () => {
    const config = scrapeConfig(
      'scrape_interval: 90s, params: {module: [http]}, relabel_configs: [{source_labels: [zone], regex: x, action: drop}]',
    );
    const groups = [group(['a:1'], { zone: 'x', __meta_url: 'u' }), group(['b:1'])];
    const { active, dropped } = buildTargets(groups, config);
    const common = { job: 'node', __param_module: 'http', __metrics_path__: '/metrics', __scheme__: 'http' };
    const times = { __scrape_interval__: '1m30s', __scrape_timeout__: '10s' };
    expect(dropped).toEqual([{ ...common, ...times, __address__: 'a:1', zone: 'x', __meta_url: 'u' }]);
    expect(active[0]?.discoveredLabels).toEqual({ ...common, ...times, __address__: 'b:1' });
  });

  it('takes interval and timeout from labels', () => {
    const labels = { __scrape_interval__: '5s', __scrape_timeout__: '2s' };
    expect(buildTargets([group(['a'], labels)], scrapeConfig()).active).toMatchObject([
      { intervalMs: 5_000, timeoutMs: 2_000 },
    ]);
  });

  it('takes the path of a Unix socket from a label', () => {
    const apps = ['one', 'two'].map((app) => group(['app'], { __unix_socket__: `/run/${app}.sock` }));
    expect(buildTargets(apps, scrapeConfig()).active).toMatchObject([
      { url: 'http://app/metrics', socketPath: '/run/one.sock', labels: { instance: 'app' } },
      { url: 'http://app/metrics', socketPath: '/run/two.sock' },
    ]);
  });

  it('treats targets with the same labels and URL as one', () => {
    const same = [group(['a', 'b', 'a']), group(['a'], { __meta_other: 'x' })];
    expect(buildTargets(same, scrapeConfig()).active.map(({ url }) => url)).toEqual([
      'http://a/metrics',
      'http://b/metrics',
    ]);
  });

  it.each([
    ['no address', {}, 'relabel_configs: [{target_label: __address__, replacement: ""}]'],
    [
      `"http://a" is not a valid hostname: write targets: ['a'], scheme: http`,
      {},
      'relabel_configs: [{target_label: __address__, replacement: "http://a"}]',
    ],
    ['error parsing scrape interval: not a valid duration string: "often"', { __scrape_interval__: 'often' }, ''],
    ['scrape interval cannot be 0', { __scrape_interval__: '0s' }, ''],
    ['error parsing scrape timeout: not a valid duration string: "1"', { __scrape_timeout__: '1' }, ''],
    ['scrape timeout cannot be 0', { __scrape_timeout__: '0' }, ''],
    ['scrape timeout cannot be greater than scrape interval ("2m" > "1m")', { __scrape_timeout__: '2m' }, ''],
  ])('reports: %s', (problem, labels, settings) => {
    const found = buildTargets([group(['a'], labels)], scrapeConfig(settings));
    expect(found).toEqual({ active: [], dropped: [], problems: [problem] });
  });
});
