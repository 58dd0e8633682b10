import { dirname } from 'node:path';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { BacktestView } from '@tocsin/cli/backtest/backtest-view';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';

const MINUTE_MS = 60_000;
const START_MS = Date.UTC(2026, 0, 5, 12);
const at = (minute: number): number => START_MS + minute * MINUTE_MS;
const iso = (minute: number): string => new Date(at(minute)).toISOString();

const CONFIG = `
route: { receiver: db, group_by: [alertname], group_wait: 10s, group_interval: 1m }
receivers: [{ name: db }]
`;

const buildOnCall = (url: string): string => `
people:
  alice: { contacts: [{ webhook: '${url}alice' }, { webhook: '${url}alice-later', after: 2m }] }
  carol: { contacts: [{ webhook: '${url}carol' }] }
  dave: { contacts: [{ webhook: '${url}dave' }] }
schedules:
  primary: { rotations: [{ people: [alice] }] }
escalation_policies:
  db: { steps: [{ notify: [schedule: primary] }] }
`;

const started = new Started();
afterEach(async () => {
  vi.restoreAllMocks();
  await started.stopAll();
});

describe('tocsin backtest', () => {
  it('repeats delayed contacts, reassignments, live overrides, and recurring silences', async () => {
    const sink = await started.add(WebhookSink.start());
    const directory = await started.add(new TempDirectory());
    const configFile = directory.write('alertmanager.yml', CONFIG);
    const onCallFile = directory.write('oncall.yml', buildOnCall(sink.url));
    // The notifier has deleted the override and the silences by the time of the backtest.
    const options = { onCallFile, dataRetentionMs: MINUTE_MS, maintenanceIntervalMs: MINUTE_MS };
    const notifier = await started.add(new ClockedNotifier(new FakeClock(START_MS), options));
    await notifier.start(CONFIG);

    await notifier.request('POST', '/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Backup', isRegex: false }],
      startsAt: iso(0),
      endsAt: iso(4),
      createdBy: 'alice',
      comment: 'backup',
      annotations: { tocsin_repeat: '*/5 * * * *' },
    });
    await notifier.fire(['DiskFull'], {}, 7 * MINUTE_MS);
    await notifier.passTo(at(3));
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/reassignment`, { by: 'alice', to: 'dave' });
    await notifier.passTo(at(5.5));
    await notifier.fire(['Backup'], {}, MINUTE_MS);
    const override = { schedule: 'primary', person: 'carol', until: iso(9), by: 'carol' };
    await notifier.request('POST', '/api/tocsin/v1/overrides', override);
    await notifier.passTo(at(13));

    vi.spyOn(process, 'cwd').mockReturnValue(directory.path);
    const files = [`--base=${dirname(configFile)}`, `--config.file=${configFile}`, `--oncall.file=${onCallFile}`];
    const period = [`--from=${iso(0)}`, `--to=${iso(13)}`];
    const { out } = await tocsin('backtest', ...files, ...period, `--notifier.url=${notifier.url}`, '-o', 'json');
    const { check, receivers, fired } = JSON.parse(out) as BacktestView;

    expect({ check, fired }).toMatchObject({ check: { recorded: 3, reproduced: 3 }, fired: 2 });
    const once = { pages: { before: 1, after: 1 } };
    expect(receivers).toMatchObject([
      // Both contact methods get the page and the update.
      { name: 'alice', ...once, notifications: { before: 4 } },
      { name: 'carol', ...once },
      { name: 'dave', ...once },
    ]);
  });
});
