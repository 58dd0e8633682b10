import { nullLog } from '@tocsin/common/log/log';
import { Secret } from '@tocsin/config/secret';
import { beforeEach, describe, expect, it } from 'vitest';
import { FakeTracer } from './testing/fake-tracer';
import type { StoppableTracer } from './tracer';
import type { TracingConfig } from './tracing.schema';
import { TracingService } from './tracing.service';

const config: TracingConfig = {
  clientType: 'http',
  endpoint: 'collector:4318',
  samplingFraction: 1,
  insecure: true,
  tls: null,
  headers: { token: { values: [], secrets: [new Secret('one')], files: [] } },
  gzip: false,
  timeoutMs: 0,
};

class Opened extends FakeTracer implements StoppableTracer {
  stopped: number | null = null;
  losesSpans = false;

  async stop(limitMs: number): Promise<boolean> {
    this.stopped = limitMs;
    return !this.losesSpans;
  }
}

let opened: Opened[];
let tracing: TracingService;
let lines: string[];

beforeEach(() => {
  opened = [];
  lines = [];
  const log = { ...nullLog, warn: (message: string) => void lines.push(message) };
  const open = async () => {
    const tracer = new Opened();
    opened.push(tracer);
    return tracer;
  };
  tracing = new TracingService({ open } as never, log);
});

async function apply(next: TracingConfig | null): Promise<void> {
  await tracing.replaceWith(next, async () => {});
}

describe('TracingService', () => {
  describe('at the start', () => {
    it('does not load a tracer without a tracing section', async () => {
      await apply(null);
      expect(opened).toHaveLength(0);
      expect(tracing.tracer !== null).toBe(false);
    });

    it('uses the tracer once the integrations are built', async () => {
      expect(await tracing.replaceWith(config, async () => tracing.tracer)).toBeNull();
      tracing.tracer?.begin({ name: 'x', kind: 'internal' }).end();
      expect(opened[0]?.spans).toHaveLength(1);
    });
  });

  describe('on a reload', () => {
    beforeEach(() => apply(config));

    it('keeps the tracer if the section is unchanged', async () => {
      await apply({ ...config, headers: { token: { values: [], secrets: [new Secret('one')], files: [] } } });
      expect(opened.map(({ stopped }) => stopped)).toEqual([null]);
    });

    it('replaces the tracer if a secret has changed', async () => {
      await apply({ ...config, headers: { token: { values: [], secrets: [new Secret('two')], files: [] } } });
      expect(opened.map(({ stopped }) => stopped)).toEqual([5_000, null]);
    });

    it('keeps the old tracer and stops the new one if an integration cannot be built', async () => {
      const build = () => Promise.reject(new Error('no certificate'));
      await expect(tracing.replaceWith({ ...config, endpoint: 'other:4318' }, build)).rejects.toThrow('no certificate');
      tracing.tracer?.begin({ name: 'x', kind: 'internal' });
      expect(opened.map(({ stopped, spans }) => [stopped, spans.length])).toEqual([
        [null, 1],
        [0, 0],
      ]);
    });

    it('disables tracing if the section is removed, and enables it if it is added again', async () => {
      await apply(null);
      expect([tracing.tracer !== null, opened[0]?.stopped]).toEqual([false, 5_000]);
      await apply(config);
      expect([tracing.tracer !== null, opened.length]).toEqual([true, 2]);
    });

    it('logs lost spans', async () => {
      if (opened[0]) opened[0].losesSpans = true;
      await apply(null);
      await Promise.resolve();
      expect(lines).toEqual(['Some spans were lost when tracing was stopped']);
    });
  });

  it('sends the remaining spans on stop and disables tracing', async () => {
    await apply(config);
    await tracing.stop();
    expect([tracing.tracer !== null, opened[0]?.stopped]).toEqual([false, 5_000]);
  });

  it('keeps the old tracer if a file cannot be used', async () => {
    const open = () => Promise.reject(new Error('unable to read CA cert'));
    const failing = new TracingService({ open } as never, nullLog);
    await expect(failing.replaceWith(config, async () => {})).rejects.toThrow(
      'failed to build a new tracer provider: unable to read CA cert',
    );
    expect(failing.tracer !== null).toBe(false);
  });
});
