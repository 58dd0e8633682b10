import type { Schedules } from '@tocsin/api/receivers';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import type { InProcessNotifier } from './support/in-process-notifier';
import { DB_POLICY, formatPeople, listShiftMessages, SHIFT_CONFIG } from './support/shift-run';
import { SimulatedCluster } from './support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

async function listPeopleOnCall({ url }: InProcessNotifier): Promise<(string | null)[]> {
  const { schedules } = (await (await fetch(`${url}/api/tocsin/v1/schedules?from=2020-01-01`)).json()) as Schedules;
  return schedules[0]?.shifts.map(({ person }) => person) ?? [];
}

describe('two notifiers with Redis', () => {
  it('share overrides and past shifts, announce each handoff once, and keep both if Redis loses its data', async () => {
    const directory = await started.add(new TempDirectory());
    const cluster = await started.add(SimulatedCluster.start(() => SHIFT_CONFIG, { graceMs: 5_000 }));
    const [one, two] = cluster.notifiers as [InProcessNotifier, InProcessNotifier];
    const restart = async (notifier: InProcessNotifier, person: string): Promise<void> => {
      const schedules = `schedules: { db: { rotations: [{ people: [${person}] }] } }\n`;
      const onCallFile = directory.write(`${person}.yml`, formatPeople(cluster.sink.url) + schedules + DB_POLICY);
      await cluster.during(notifier.halt());
      await cluster.during(notifier.resume(cluster.place, { onCallFile }));
    };
    const listTold = (): string[] => listShiftMessages(cluster.sink).map((text) => text.replace(/:.*/s, ''));

    await restart(one, 'alice');
    await cluster.pass(1_000);
    await restart(two, 'bob');
    await cluster.pass(35_000);
    await restart(one, 'bob');
    const body = JSON.stringify({ schedule: 'db', person: 'carol', until: '1h', by: 'carol' });
    const headers = { 'content-type': 'application/json' };
    await cluster.during(fetch(`${one.url}/api/tocsin/v1/overrides`, { method: 'POST', headers, body }));
    await cluster.pass(12_000);
    expect(listTold()).toEqual(['bob', 'carol']);

    await cluster.interruptRedis('SIGKILL');
    await cluster.pass(12_000);
    await cluster.resumeRedis();
    await cluster.pass(20_000);
    await restart(two, 'bob');
    await cluster.pass(2_000);
    expect(await cluster.during(listPeopleOnCall(two))).toEqual(['alice', 'bob', 'carol', 'bob']);
    expect(listTold()).toEqual(['bob', 'carol']);
  });
});
