import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import { minutely } from '@tocsin/promql-engine/testing/evaluate-text';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { describe, expect, it } from 'vitest';
import { EMPTY_RESULT } from './datasource';
import { BuiltInDatasource } from './open-datasource.client';

const series = minutely('up{job="a"} 1x5');
const evaluated: string[][] = [];

function parsed(text: string) {
  const parsed = parseExpression(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.expression;
}

const SETTINGS = { lookbackMs: 300_000, summarizeTargets: async () => null, scrapeFailures: async () => [] };

const source: Pick<MetricsStore, 'queryAll' | 'lookbackMs' | 'scrapeFailures' | 'summarizeTargets'> = {
  ...SETTINGS,
  queryAll: async (expressions, atMs) => {
    evaluated.push([...expressions]);
    const value = expressions.map((text) => {
      return {
        result: evaluateInstant({ text, expression: parsed(text) }, series, atMs),
        durationMs: 7,
        isPartial: false,
      };
    });
    return { kind: 'done', value };
  },
};

const queries = (...exprs: string[]) => exprs.map((expr) => ({ expr }));
const never = new AbortController().signal;
const samples = (...all: readonly object[]) => ({
  kind: 'vector',
  samples: all,
  isComplete: true,
  warnings: [],
  infos: [],
  durationMs: 7,
});

describe('BuiltInDatasource', () => {
  it('names the fix for a rule on logs', async () => {
    const extras = { params: [], headers: [], logsIntervalMs: 60_000 };
    const result = await new BuiltInDatasource(source).query('* | count()', 0, new AbortController().signal, extras);
    expect(result).toEqual({ kind: 'failed', reason: expect.stringContaining('set --datasource.url') });
  });

  it('evaluates the expressions of a group in one call', async () => {
    const datasource = new BuiltInDatasource(source);
    expect(await datasource.queryAll(queries('up', '1', 'up[5m]', 'topk(NaN, up)'), 60_000, never)).toEqual([
      samples({ labels: { __name__: 'up', job: 'a' }, value: 1 }),
      samples({ labels: {}, value: 1 }),
      { kind: 'failed', reason: 'rule result is not a vector or scalar', durationMs: 7 },
      { kind: 'failed', reason: 'Parameter value is NaN', durationMs: 7 },
    ]);
    expect(evaluated).toHaveLength(1);
  });

  it('recognises what found nothing', async () => {
    const datasource = new BuiltInDatasource({
      ...SETTINGS,
      queryAll: async () => ({ kind: 'done', value: [null] }),
    });
    expect((await datasource.queryAll(queries('up'), 0, never))[0]).toBe(EMPTY_RESULT);
  });

  it('passes on that series may be missing', async () => {
    const nothing = evaluateInstant({ text: 'down', expression: parsed('down') }, series, 0);
    const value = [{ result: nothing, durationMs: 0, isPartial: true }];
    const datasource = new BuiltInDatasource({ ...SETTINGS, queryAll: async () => ({ kind: 'done', value }) });
    expect(await datasource.query('down', 0, never)).toMatchObject({ samples: [], isComplete: false });
  });

  it('passes on that a result is too large', async () => {
    const result = { ok: false, reason: 'execution', error: 'too large' } as const;
    const value = [{ result, durationMs: 0, isPartial: false, isTooLarge: true } as const];
    const datasource = new BuiltInDatasource({ ...SETTINGS, queryAll: async () => ({ kind: 'done', value }) });
    expect(await datasource.query('up', 0, never)).toMatchObject({ kind: 'failed', isTooLarge: true });
  });

  it('fails all queries while the source is unavailable', async () => {
    const datasource = new BuiltInDatasource({
      ...SETTINGS,
      queryAll: async () => ({ kind: 'unavailable', reason: 'the metrics thread is starting again' }),
    });
    const failed = {
      kind: 'failed',
      reason: 'built-in metrics store unavailable: the metrics thread is starting again',
    };
    expect(await datasource.queryAll(queries('up', '1'), 0, never)).toEqual([failed, failed]);
    expect(await datasource.query('up', 0, never)).toEqual(failed);
  });
});
