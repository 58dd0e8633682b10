import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { LastReload } from '@tocsin/config/last-reload.service';
import { beforeEach, describe, expect, it } from 'vitest';
import { aNotifierConfig, aRoute } from '../../app/testing/a-config';
import { GroupTimersService } from '../../dispatch/group-timers.service';
import { GroupIndex } from '../../dispatch/groups';
import { IntegrationRegistry } from '../../receivers/configured.integration';
import { buildRouteTree } from '../../routing/route';
import { InhibitionIndex } from '../../suppression/inhibition/inhibition-index';
import type { ActiveConfig } from '../active-config';
import type { ConfigSource } from '../config-source.service';
import type { NotifierConfig } from '../notifier-config';
import { ConfigActivationService } from './config-activation.service';
import { ConfigReloadService } from './config-reload.service';
import { ReloadReportService } from './reload-report.service';

const configOf = (hash: number) => aNotifierConfig({ hash, routes: buildRouteTree(aRoute({ receiver: `r${hash}` })) });

let active: ActiveConfig;
let events: string[];
let failures: number;
let lastReload: LastReload;

beforeEach(() => {
  const config = configOf(1);
  const groups = new GroupIndex(config.routes);
  const integrations = new IntegrationRegistry([]);
  active = { config, groups, integrations, inhibition: new InhibitionIndex([], []), incoming: null };
  events = [];
  failures = 0;
});

function open(load: ConfigSource['load']): ConfigReloadService {
  const clock = new FakeClock();
  lastReload = new LastReload(clock);
  const alertStore = { alerts: new Map() } as never;
  const queue = { dueTimes: async () => [], arm: async () => undefined } as never;
  const timers = new GroupTimersService(queue, active, alertStore, clock, nullLog);
  const carryOver = { carryOver: async () => undefined } as never;
  const metrics = { configLoaded: () => undefined, configReloadFailed: () => void failures++ } as never;
  return new ConfigReloadService(
    { load, buildIntegrations: async () => new IntegrationRegistry([]) },
    { guard: null, file: null },
    active,
    new ConfigActivationService({ restartTimersOnReload: true }, active, alertStore, queue, carryOver, timers),
    { withKeptIds: async (config: NotifierConfig) => config, reloaded: () => undefined } as never,
    { afterActivation: () => undefined, afterReload: async () => undefined } as never,
    new ReloadReportService(
      metrics,
      lastReload,
      { record: ({ message }) => void events.push(message) },
      clock,
      nullLog,
    ),
    clock,
  );
}

describe('ConfigReloadService', () => {
  it('keeps the running configuration if the new one cannot be read, and reports that', async () => {
    const service = open(() => Promise.reject(new Error('Redis is unavailable')));
    expect(await service.reload()).toEqual({ ok: false, error: 'Redis is unavailable' });
    expect([failures, events.length, active.config.hash]).toEqual([1, 1, 1]);
  });

  it('remembers a failed reload until a reload succeeds', async () => {
    let isValid = false;
    const service = open(async () => (isValid ? { ok: true, config: configOf(2) } : { ok: false, error: 'invalid' }));
    await service.reload();
    expect(lastReload.status.failure).toMatchObject({ error: 'invalid' });
    isValid = true;
    await service.reload();
    expect(lastReload.status.failure).toBeUndefined();
  });

  it('reloads once more for all requests during a reload', async () => {
    let inFile = 2;
    let reads = 0;
    const service = open(async () => {
      reads++;
      const config = configOf(inFile);
      await Promise.resolve();
      return { ok: true, config };
    });
    const first = service.reload();
    inFile = 3;
    const later = [service.reload(), service.reload()];
    expect(await first).toMatchObject({ config: { hash: 2 } });
    for (const result of await Promise.all(later)) expect(result).toMatchObject({ config: { hash: 3 } });
    expect([reads, active.config.hash]).toEqual([2, 3]);
    await service.reload();
    expect(reads).toBe(3);
  });

  it('waits for other changes of the running configuration', async () => {
    const service = open(async () => ({ ok: true, config: configOf(2) }));
    const changed = service.runExclusively(async () => {
      for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
      return active.config.hash;
    });
    await service.reload();
    expect([await changed, active.config.hash]).toEqual([1, 2]);
  });

  it('keeps the routes if the text is the same, and replaces what comes from other files', async () => {
    const { routes } = active.config;
    const templates = { ...active.config.templates };
    const service = open(async () => ({ ok: true, config: { ...configOf(1), templates, lint: [] } }));
    await service.reload();
    expect(active.config.templates).toBe(templates);
    expect(active.config.routes).toBe(routes);
  });
});
