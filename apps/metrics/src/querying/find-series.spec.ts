import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { describe, expect, it } from 'vitest';
import { RequestParameters } from '../requests/requests';
import { findLabelValues, findSeries } from './find-series';
import type { QueryContext } from './query-context';
import { queried } from './testing/tested-api';

describe('a search', () => {
  const series = new MemorySeries();
  for (let at = 0; at < 3_100; at++) series.getOrCreateSamples({ __name__: 'x', at: `${at}` }).append(0, 1);
  const parameters = new RequestParameters({ method: 'GET', search: 'match[]=x', headers: {}, body: new Uint8Array() });

  it.each([
    ['series', (context: QueryContext) => findSeries(parameters, context)],
    ['label values', (context: QueryContext) => findLabelValues('at', parameters, context)],
  ])('pauses while it responds with many %s that it has found', (_, search) => {
    let pauses = 0;
    const source = queried(series);
    const found = <Found>(value: Found): Found => {
      pauses = 0;
      return value;
    };
    const observed = {
      ...source,
      label: (one: number, name: string) => found(source.label(one, name)),
      labels: (one: number) => found(source.labels(one)),
    };
    const job = search({ source: observed, nowMs: 0 } as unknown as QueryContext);
    for (const work = job.work(); work.next().done !== true;) pauses++;
    expect(pauses).toBeGreaterThan(2);
  });
});
