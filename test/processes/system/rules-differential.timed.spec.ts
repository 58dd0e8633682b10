import { afterAll, describe, expect, it } from 'vitest';
import { Prometheus } from '../../support/prometheus';
import { seededRandom } from '../../support/random';
import { bothEvaluate } from '../../support/rule-differential/both-evaluate';
import { Started } from '../../support/started';

const isLong = process.env['TOCSIN_LONG'] === '1';
const durationMs = isLong ? 600_000 : 45_000;
const limitMs = durationMs + 120_000;

const started = new Started();
afterAll(() => started.stopAll());

describe('evaluator', () => {
  it(
    'writes the same samples and sends the same alerts as Prometheus at every evaluation',
    async () => {
      const random = seededRandom('rules differential');
      const store = await started.add(Prometheus.start({ flags: ['--web.enable-remote-write-receiver'] }));
      const { missed, series, alerts, compared } = await bothEvaluate(started, { random, durationMs, store });
      if (missed.length > 0) console.log(`not compared after missed evaluations: ${missed.join(', ')}`);
      console.log(`compared ${compared.samples} samples and ${compared.alerts} messages about alerts`);
      const found = [`${alerts.length} alerts and ${series.length} series differ`, ...alerts, ...series].join('\n');
      expect(found).toBe('0 alerts and 0 series differ');
      expect(compared.samples).toBeGreaterThan(300);
      expect(compared.alerts).toBeGreaterThan(20);
    },
    limitMs,
  );
});
