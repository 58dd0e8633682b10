import type { FastifyRequest } from 'fastify';
import { describe, expect, it } from 'vitest';
import { type DatasourceClient } from './datasource.client';
import { type EvaluatorClient } from './evaluator.client';
import { EvaluatorController } from './evaluator.controller';

describe('EvaluatorController', () => {
  it('forwards only requests for known paths to the evaluator', async () => {
    const paths: string[] = [];
    const controller = new EvaluatorController(
      {
        get: async (path) => {
          paths.push(path);
          return { kind: 'failed', reason: 'unavailable' };
        },
      } as EvaluatorClient,
      {} as DatasourceClient,
    );
    const requestTo = (url: string) => ({ url }) as FastifyRequest;
    await expect(controller.evaluations('a:b', '..c')).rejects.toThrow('unavailable');
    const query = requestTo('/x/api/tocsin/v1/metrics/query/?query=up');
    await expect(controller.query(query)).rejects.toThrow();
    await expect(controller.labelValues('a?b', requestTo('/x/values?limit=1'))).rejects.toThrow('unavailable');
    expect(paths).toEqual([
      'api/tocsin/v1/rules/a%3Ab/..c/evaluations',
      'api/v1/query?query=up',
      'api/v1/label/U__a_3f_b/values?limit=1',
    ]);

    expect(() => controller.evaluations('..', 'x')).toThrow('not-found');
    expect(() => controller.evaluations('x', '.')).toThrow('not-found');
    expect(() => controller.evaluations('../status/config?', 'x')).toThrow('not-found');
  });
});
