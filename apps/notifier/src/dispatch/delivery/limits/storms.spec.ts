import { afterEach, describe, expect, it } from 'vitest';
import { anIntegration, aRoute } from '../../../app/testing/a-config';
import { IntegrationRegistry } from '../../../receivers/configured.integration';
import { encodeRecord } from '../../../storage/notifications/record-codec';
import { BUSY, DELIVERED, DeliveryFixture } from '../testing/delivery-fixture';

let fixture: DeliveryFixture;
afterEach(() => fixture.stop());

const listPods = (count: number) => Array.from({ length: count }, (_, n) => ({ alertname: 'Flood', pod: `${n}` }));

describe('a large group with four integrations', () => {
  it("stores less than 60 bytes for each alert and integration, and shares the alerts' texts", async () => {
    fixture = new DeliveryFixture();
    const annotationSets = new Set<unknown>();
    const sizes: number[] = [];
    const integrations = ['webhook', 'email', 'slack', 'pagerduty'].map((kind) =>
      anIntegration({
        receiver: 'team',
        kind,
        notify: async ({ alerts }) => {
          sizes.push(alerts.length);
          for (const { annotations } of alerts) annotationSets.add(annotations);
          return BUSY;
        },
      }),
    );
    fixture.active.integrations = new IntegrationRegistry(integrations);
    fixture.start();
    await fixture.send(listPods(500), { annotations: { description: 'x'.repeat(800) } });
    await fixture.clock.advance(1_000);

    expect(sizes).toEqual([500, 500, 500, 500]);
    expect(annotationSets).toEqual(new Set([...fixture.alertStore.alerts.values()].map((one) => one.annotations)));
    const { records } = await fixture.records.load([...fixture.records.groupIds()]);
    const stored = [...records.values()].flatMap(({ byIntegration }) => [...byIntegration.values()]);
    expect(stored.map(({ pending }) => pending?.alerts.length)).toEqual(sizes);
    for (const record of stored) expect(encodeRecord(record).length).toBeLessThan(500 * 60);
  });
});

describe('many groups on a receiver that hangs', () => {
  it("open only the requests that fit in the heap, and don't delay another receiver", async () => {
    const children = [aRoute({ receiver: 'team', groupBy: ['pod'], groupWaitMs: 1_000, continue: true })];
    children.push(aRoute({ receiver: 'bystander', groupBy: ['alertname'], groupWaitMs: 1_000 }));
    fixture = new DeliveryFixture({}, { children }, {}, 128 * 1_024 * 1_024);
    const received: (string | undefined)[] = [];
    const bystander = anIntegration({
      receiver: 'bystander',
      notify: async ({ groupLabels }) => (received.push(groupLabels['alertname']), DELIVERED),
    });
    fixture.active.integrations = new IntegrationRegistry([...fixture.active.integrations.all(), bystander]);
    fixture.answer = (_, signal) => fixture.after(1e9, DELIVERED, signal);
    fixture.start();
    await fixture.send(listPods(600));
    await fixture.clock.advance(10_000);
    await fixture.fire('DatabaseDown');
    await fixture.clock.advance(1_000);

    expect(fixture.attempts).toHaveLength(256);
    expect(received).toEqual(['Flood', 'DatabaseDown']);
  });
});
