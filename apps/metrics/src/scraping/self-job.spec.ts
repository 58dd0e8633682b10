import { toScrapeDefaults } from '@tocsin/prometheus-config/scrape-defaults.schema';
import { describe, expect, it } from 'vitest';
import { withSelfJob } from './self-job';
import { buildTargets } from './target-labels';
import { parseScrapeConfigs } from './testing/scrape-configs';

const defaults = toScrapeDefaults({ scrape_interval: 5_000 }, 'utf8');
const urls = ['https://localhost:9095/alerts/metrics', 'http://[::1]:8881/metrics'];
const node = parseScrapeConfigs('scrape_configs: [{job_name: node}]');

describe('withSelfJob', () => {
  it('adds a job with the interval of the configuration, whose targets have their real URLs', () => {
    const [first, job, ...more] = withSelfJob({ configs: node, defaults }, urls);
    expect([first, more]).toEqual([node[0], []]);
    if (job === undefined) throw new Error('there is no job');
    const groups = job.discoveries.flatMap((one) => (one.kind === 'static' ? one.groups : []));
    const { active, problems } = buildTargets(groups, job);
    expect(problems).toEqual([]);
    expect(active.map(({ url, labels, intervalMs }) => [url, labels, intervalMs])).toEqual([
      [urls[0], { instance: 'localhost:9095', job: 'tocsin' }, 5_000],
      [urls[1], { instance: '[::1]:8881', job: 'tocsin' }, 5_000],
    ]);
  });

  it('leaves the job to the configuration if that has one of this name', () => {
    const configs = parseScrapeConfigs('scrape_configs: [{job_name: tocsin}]');
    expect(withSelfJob({ configs, defaults }, urls)).toBe(configs);
  });

  it('adds none without servers', () => expect(withSelfJob({ configs: node, defaults }, [])).toBe(node));
});
