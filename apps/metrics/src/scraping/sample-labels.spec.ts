import { describe, expect, it } from 'vitest';
import { buildStoredLabels } from './sample-labels';
import { scrapeConfig } from './testing/scrape-configs';

const TARGET = { instance: 'a:1', job: 'node' };

describe('buildStoredLabels', () => {
  it.each([
    ['adds those of the target', '', { code: '200' }, { code: '200', ...TARGET }],
    ['renames those that the target has, too', '', { job: 'x' }, { ...TARGET, exported_job: 'x' }],
    [
      'renames them again if necessary',
      '',
      { job: 'x', exported_job: 'y' },
      { ...TARGET, exported_job: 'y', exported_exported_job: 'x' },
    ],
    ['keeps them with honor_labels', 'honor_labels: true', { job: 'x' }, { instance: 'a:1', job: 'x' }],
    ['lets an empty one remove that of the target', 'honor_labels: true', { instance: '' }, { job: 'node' }],
    ['ignores empty ones otherwise', '', { instance: '', code: '' }, TARGET],
    [
      'relabels them',
      'metric_relabel_configs: [{source_labels: [__name__, job], target_label: both}, {regex: code, action: labeldrop}]',
      { code: '200' },
      { ...TARGET, both: 'up;node' },
    ],
  ])('%s', (_, settings, sample, expected) => {
    const labels = { __name__: 'up', ...sample };
    expect(buildStoredLabels(labels, TARGET, scrapeConfig(settings))).toEqual({
      kind: 'labels',
      labels: { __name__: 'up', ...expected },
    });
  });

  it('drops samples', () => {
    const config = scrapeConfig('metric_relabel_configs: [{source_labels: [__name__], regex: go_.*, action: drop}]');
    expect(buildStoredLabels({ __name__: 'go_threads' }, TARGET, config)).toEqual({ kind: 'dropped' });
    expect(buildStoredLabels({ __name__: 'up' }, TARGET, config).kind).toBe('labels');
  });

  it.each([
    ['label_limit: 3', 'label_limit exceeded (metric: requests, number of labels: 4, limit: 3)'],
    [
      'label_name_length_limit: 8',
      'label_name_length_limit exceeded (metric: requests, label name: long_name, length: 9, limit: 8)',
    ],
    [
      'label_value_length_limit: 9',
      'label_value_length_limit exceeded (metric: requests, label name: long_name, value: "long value", length: 10, limit: 9)',
    ],
  ])('fails for %s', (settings, reason) => {
    const sample = { __name__: 'requests', long_name: 'long value' };
    const error = { reason, limit: 'labels' };
    expect(buildStoredLabels(sample, TARGET, scrapeConfig(settings))).toEqual({ kind: 'invalid', error });
  });

  it('allows exactly as much as the limits', () => {
    const settings = 'label_limit: 4, label_name_length_limit: 9, label_value_length_limit: 10';
    const sample = { __name__: 'requests', long_name: 'long value' };
    expect(buildStoredLabels(sample, TARGET, scrapeConfig(settings)).kind).toBe('labels');
  });

  it.each([
    [{ __name__: 'a.b' }, 'invalid metric name "a.b"'],
    [{ __name__: 'a', 'b.c': 'd' }, 'invalid label name "b.c" of metric a'],
  ])('fails for names that are not valid in legacy mode: %j', (sample, reason) => {
    const legacy = scrapeConfig('metric_name_validation_scheme: legacy');
    expect(buildStoredLabels(sample, TARGET, legacy)).toEqual({ kind: 'invalid', error: { reason, limit: null } });
    expect(buildStoredLabels(sample, TARGET, scrapeConfig()).kind).toBe('labels');
  });

  it('fails if relabeling removes the name', () => {
    const config = scrapeConfig('metric_relabel_configs: [{regex: __name__, action: labeldrop}]');
    expect(buildStoredLabels({ __name__: 'a' }, TARGET, config)).toMatchObject({
      error: { reason: 'missing metric name (__name__ label)' },
    });
  });
});
