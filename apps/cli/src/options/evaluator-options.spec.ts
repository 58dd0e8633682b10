import { resolve } from 'node:path';
import { ALL_FEATURES, NO_FEATURES } from '@tocsin/promql/features';
import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../testing/parse-command-line';
import { readEvaluatorOptions, readMetricsOptions } from './evaluator-options';

const evaluator = (...argv: string[]) => readEvaluatorOptions(parseCommandLine('evaluator', argv).flags, '');

describe('readEvaluatorOptions', () => {
  it('has a datasource only if --datasource.url is set', () => {
    expect(evaluator().datasource).toBeNull();
    expect(evaluator('--datasource.url=http://p:9090').datasource).toMatchObject({
      urls: ['http://p:9090'],
      timeoutMs: 30_000,
    });
  });

  it.each(['--datasource.url=p:9090', '--notifier.url=am:9093'])('rejects %s', (flag) => {
    expect(() => evaluator(flag)).toThrow('expected a URL');
  });

  it('reads rules of the Kubernetes API only with --kubernetes.rules, which needs one', () => {
    expect(evaluator('--kubernetes.url=http://a').kubernetes).toBeNull();
    expect(
      evaluator('--kubernetes.rules', '--kubernetes.url=http://a/', '--kubernetes.namespace=b').kubernetes,
    ).toMatchObject({ url: 'http://a', namespaces: ['b'], ruleSelector: '' });
    expect(() => evaluator('--kubernetes.rules')).toThrow('set --kubernetes.url');
  });

  it('reads the prefixed flags of standalone', () => {
    const { flags } = parseCommandLine('standalone', [
      '--evaluator.web.listen-address=:1',
      '--evaluator.config.file=p.yml',
      '--rule.file=r.yml',
    ]);
    expect(readEvaluatorOptions(flags, 'evaluator.')).toMatchObject({
      listen: [{ port: 1 }],
      configFile: 'p.yml',
      ruleFiles: ['r.yml'],
    });
  });

  it.each([
    [[], [{ port: 8880 }]],
    [['--web.listen-address=127.0.0.1:9094'], [{ host: '127.0.0.1', port: 8880 }]],
    [['--web.listen-address=[::1]:1', '--web.listen-address=[::1]:2'], [{ host: '::1', port: 8880 }]],
    [['--web.listen-address=127.0.0.1:9093', '--evaluator.web.listen-address=:8880'], [{ port: 8880 }]],
  ])('standalone %j serves the evaluator on %j', (argv, listen) => {
    const { flags } = parseCommandLine('standalone', argv);
    expect(readEvaluatorOptions(flags, 'evaluator.').listen).toEqual(listen);
  });

  it.each([
    [[], null],
    [['--web.config.file=both.yml'], 'both.yml'],
    [['--web.config.file=notifier.yml', '--evaluator.web.config.file=own.yml'], 'own.yml'],
  ])('standalone %j protects the evaluator with %s', (argv, webConfigFile) => {
    const { flags } = parseCommandLine('standalone', argv);
    expect(readEvaluatorOptions(flags, 'evaluator.')).toMatchObject({ webConfigFile });
  });

  it('has all flags for the status API, without secrets', () => {
    const { flags } = evaluator(
      '--datasource.url=http://me:pa55@p:9090',
      '--datasource.bearer-token-file=/dev/null',
      '--datasource.headers=X-Key: s3cret',
      '--redis.url=redis://:pa55@redis',
    );
    expect(flags).toMatchObject({
      'datasource.url': 'http://me:xxxxx@p:9090',
      'datasource.bearer-token-file': '/dev/null',
      'datasource.timeout': '30s',
      'log.level': 'info',
    });
    expect(JSON.stringify(flags)).not.toMatch(/pa55|s3cret/);
  });
});

const options = (...argv: string[]) => readMetricsOptions(parseCommandLine('evaluator', argv).flags, '');

describe('readMetricsOptions', () => {
  it('has the defaults of Prometheus', () => {
    expect(options()).toMatchObject({
      directory: resolve('data/metrics'),
      configFile: null,
      retentionMs: 86_400_000,
      queries: { timeoutMs: 120_000, maxConcurrency: 20, maxSamples: 50_000_000, lookbackMs: 300_000 },
    });
  });

  it.each([
    [[], true],
    [['--datasource.url=http://p:9090'], false],
    [['--datasource.url=http://p:9090', '--metrics.store=always'], true],
    [['--metrics.store=never'], false],
  ])('with %j, the built-in metrics store is on: %s', (argv, expected) => {
    expect(options(...argv) !== null).toBe(expected);
  });

  it.each([
    ['promql', NO_FEATURES],
    ['experimental', ALL_FEATURES],
    ['any', ALL_FEATURES],
  ])('with --rule.language=%s, queries may use the same syntax as rules', (language, features) => {
    expect(options(`--rule.language=${language}`)?.queries.features).toEqual(features);
    expect(options(`--rule.language=${language}`)?.queries.delayedNameRemoval).toBe(language === 'experimental');
  });

  it.each(['--metrics.retention=0s', '--metrics.max-series=0', '--query.timeout=0s'])('rejects %s', (flag) => {
    expect(() => options(flag)).toThrow(`${flag.split('=')[0]}: must be above 0`);
  });

  it('reads the configuration file of the evaluator in standalone', () => {
    const { flags } = parseCommandLine('standalone', ['--config.file=a.yml', '--evaluator.config.file=p.yml']);
    expect(readMetricsOptions(flags, 'evaluator.')?.configFile).toBe('p.yml');
  });
});
