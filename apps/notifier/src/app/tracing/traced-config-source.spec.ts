import { beforeEach, describe, expect, it } from 'vitest';
import type { ConfigSource } from '../../pipeline/reload/config-reload.service';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { aNotifierConfig } from '../../testing/a-config';
import { tracedConfigSource } from './tracing.service';

const config = aNotifierConfig();
const integrations = new IntegrationRegistry([]);
let calls: string[];
let fails: { load?: true; prepare?: true; build?: true };
let source: ConfigSource;

beforeEach(() => {
  calls = [];
  fails = {};
  const inner: ConfigSource = {
    load: async () => (fails.load ? { ok: false, error: 'no file' } : { ok: true, config }),
    buildIntegrations: async () => {
      if (fails.build) throw new Error('no certificate');
      return integrations;
    },
  };
  source = tracedConfigSource(inner, {
    prepare: async () => {
      if (fails.prepare) throw new Error('unable to read CA cert');
      calls.push('prepared');
      return { install: () => calls.push('installed'), discard: () => calls.push('discarded') };
    },
  });
});

describe('tracedConfigSource', () => {
  it('installs the tracer when the integrations are built', async () => {
    expect(await source.load()).toEqual({ ok: true, config });
    expect(calls).toEqual(['prepared']);
    expect(await source.buildIntegrations(config)).toBe(integrations);
    expect(calls).toEqual(['prepared', 'installed']);
  });

  it('keeps the old tracer if the file is invalid', async () => {
    fails = { load: true };
    expect(await source.load()).toEqual({ ok: false, error: 'no file' });
    expect(calls).toEqual([]);
  });

  it('rejects an invalid tracing section with the error message of Alertmanager', async () => {
    fails = { prepare: true };
    const error = 'failed to build a new tracer provider: unable to read CA cert';
    expect(await source.load()).toEqual({ ok: false, error });
  });

  it('keeps the old tracer if an integration cannot be built', async () => {
    fails = { build: true };
    await source.load();
    await expect(source.buildIntegrations(config)).rejects.toThrow('no certificate');
    expect(calls).toEqual(['prepared', 'discarded']);
  });

  it('discards a prepared tracer if the configuration is loaded again', async () => {
    await source.load();
    await source.load();
    await source.buildIntegrations(config);
    expect(calls).toEqual(['prepared', 'discarded', 'prepared', 'installed']);
  });
});
