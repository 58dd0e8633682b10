import { machineClock } from '@tocsin/common/time/clock';
import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import type { IntegrationRegistry } from '../receivers/configured.integration';
import { DEFAULT_LIMITS } from '../receivers/delivery';
import { buildIntegrations } from './build-integrations.service';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';

const context = {
  userAgent: 'Tocsin/test',
  externalUrl: () => 'http://tocsin.test',
  clock: machineClock,
  environment: {},
};

function build(text: string): Promise<IntegrationRegistry> {
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join());
  return buildIntegrations(compileConfig(checked.file, text), context);
}

describe('buildIntegrations', () => {
  const text = `
route:
  receiver: team
  routes:
  - receiver: silent
    routes:
    - receiver: other
receivers:
- name: unused
  webhook_configs:
  - url: http://unused.test/
    http_config: {tls_config: {ca_file: /none}}
- name: other
  webhook_configs:
  - url: http://other.test/
- name: team
  webhook_configs:
  - url: http://team.test/0
  - url: http://team.test/1
    send_resolved: false
- name: silent
- name: former
  webhook_configs:
  - url: http://former.test/
`;

  it('builds the integrations of all receivers, except invalid ones that no route uses', async () => {
    const registry = await build(text);
    const keys = registry.all().map(({ key }) => key);
    expect(keys).toEqual(['other/webhook/0', 'team/webhook/0', 'team/webhook/1', 'former/webhook/0']);
  });

  it('returns a registry by receiver and by key', async () => {
    const registry = await build(text);
    expect(registry.listForReceiver('team')).toMatchObject([
      { receiver: 'team', kind: 'webhook', index: 0, sendResolved: true },
      { receiver: 'team', kind: 'webhook', index: 1, sendResolved: false },
    ]);
    expect(registry.listForReceiver('silent')).toEqual([]);
    expect(registry.listForReceiver('unused')).toEqual([]);
    expect(registry.byKey('team/webhook/1')).toBe(registry.listForReceiver('team')[1]);
    expect(registry.byKey('team/webhook/2')).toBeUndefined();
  });

  it('uses the delivery settings of each integration', async () => {
    const mixed = await build(`
route: {receiver: team}
receivers:
- name: team
  pagerduty_configs:
  - routing_key: canary
    on_muted: close
    send_resolved: false
    delivery: {max_in_flight: 1}
  webhook_configs:
  - url: http://team.test/
    on_muted: ignore
    delivery: {timeout: 3s}
`);
    expect(mixed.listForReceiver('team')).toMatchObject([
      {
        key: 'team/pagerduty/0',
        kind: 'pagerduty',
        index: 0,
        sendResolved: false,
        onMuted: 'close',
        limits: { ...DEFAULT_LIMITS, maxInFlight: 1 },
      },
      { key: 'team/webhook/0', onMuted: 'ignore', limits: { ...DEFAULT_LIMITS, attemptTimeoutMs: 3_000 } },
    ]);
    await mixed.close();
  });

  it('reports all integrations that cannot be built', async () => {
    const bad = `
route: {receiver: team}
receivers:
- name: team
  webhook_configs:
  - url: http://team.test/
    http_config: {tls_config: {ca_file: /none/ca.pem}}
  - url: http://team.test/
  - url: http://team.test/
    http_config: {tls_config: {ca: invalid}}
  incidentio_configs:
  - url: http://team.test/
    alert_source_token: t
    http_config: {tls_config: {ca: invalid}}
`;
    const second = 'receiver "team", webhook_configs\\[0\\]: unable to read CA cert \\(.*\\): no such file';
    const third = 'receiver "team", webhook_configs\\[2\\]: unable to use tls_config: .*';
    const first = 'receiver "team", incidentio_configs\\[0\\]: unable to use tls_config: .*';
    await expect(build(bad)).rejects.toThrow(new RegExp(`^${first}; ${second}; ${third}$`));
  });
});
