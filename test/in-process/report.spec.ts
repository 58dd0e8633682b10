import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Report } from '@tocsin/api/report';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';

const MINUTE_MS = 60_000;
const START_MS = Date.UTC(2026, 0, 5, 23);
const INSTANCES = ['web1', 'web2', 'web3', 'web4', 'web5'];

const CONFIG = `
route: { receiver: db, group_by: [alertname, instance], group_wait: 10s, group_interval: 5m }
receivers: [{ name: db }]
`;

const started = new Started();
let notifier: ClockedNotifier;
let keepFiringFor = 0;

async function getRules(path: string) {
  if (!path.includes('api/v1/rules')) return { status: 404, body: '' };
  const rules = [{ type: 'alerting', name: 'HighCpu', duration: 60, keepFiringFor }];
  return { status: 200, body: JSON.stringify({ status: 'success', data: { groups: [{ file: 'rules.yml', rules }] } }) };
}

beforeAll(async () => {
  const sink = await started.add(WebhookSink.start());
  const directory = await started.add(new TempDirectory());
  const onCallFile = directory.write(
    'oncall.yml',
    `people: { alice: { contacts: [{ webhook: '${sink.url}a' }, { webhook: '${sink.url}b' }] } }
escalation_policies: { db: { steps: [{ notify: [person: alice] }] } }`,
  );
  const options = { onCallFile, evaluator: () => ({ get: getRules }) };
  notifier = await started.add(new ClockedNotifier(new FakeClock(START_MS), options));
  await notifier.start(CONFIG);
  await notifier.fire(['DiskFull'], { team: 'db' });
  for (const instance of INSTANCES) await notifier.fire(['HighCpu'], { instance }, 3 * MINUTE_MS);
  await notifier.pass(70_000);
  const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups?filter=team=db')) as FiringGroups;
  await notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`, { by: 'alice' });
  // The alerts have timed out by then, and their groups have not flushed yet.
  await notifier.passTo(START_MS + 4 * MINUTE_MS);
});
afterAll(() => started.stopAll());

const report = (...args: string[]) => tocsin('report', `--notifier.url=${notifier.url}`, '--location=UTC', ...args);

describe('tocsin report', () => {
  it('advises a longer retention once the timeline has deleted events', async () => {
    const old = await started.add(new ClockedNotifier(new FakeClock(START_MS), { timelineRetentionMs: MINUTE_MS }));
    await old.start('{ route: { receiver: db }, receivers: [{ name: db }] }');
    await old.pass(2 * MINUTE_MS);
    await old.fire(['DiskFull']);
    await old.pass(10_000);
    const { out } = await tocsin('report', `--notifier.url=${old.url}`);
    expect(out).toContain('To go back further, raise --timeline.retention or --timeline.max-bytes.');
  });

  it('shows the pages of each person and alert, and what a longer "for" would have done', async () => {
    expect((await report()).out).toBe(`4m: 6 escalations, 6 pages, 6 at night
The timeline begins only on Mon 2026-01-05 23:00 UTC.

PERSON  PAGES  AT NIGHT  NIGHTS INTERRUPTED
alice   6      6         1

ALERT     ESCALATIONS  PAGES  AT NIGHT  ACKNOWLEDGED  AFTER  AUTO-RESOLVED
HighCpu   5            5      5         0             -      5
DiskFull  1            1      1         1             1m     0

HighCpu usually resolves by itself. With a longer "for":
  + 2m     5 escalations remain
  + 5m     0 escalations remain; 0 of the 5 others had been acknowledged
  +10m     0 escalations remain; 0 of the 5 others had been acknowledged
  +15m     0 escalations remain; 0 of the 5 others had been acknowledged
Try it: tocsin backtest
`);
  });

  it('prints Markdown for the alerts that match', async () => {
    const { out } = await report('team=db', '-o', 'markdown');
    expect(out).toContain('| `DiskFull` | 1 | 1 | 1 | 1 | 1m | 0 |\n');
    expect(out).not.toContain('HighCpu');
  });

  it('suggests no longer "for" if the evaluator says that the rule has keep_firing_for', async () => {
    keepFiringFor = 60;
    const { out } = await report('-o', 'json').finally(() => (keepFiringFor = 0));
    expect((JSON.parse(out) as Report).advice).toEqual([]);
  });

  it.each([['--from=1h', '--to=2h'], ['--location=Mars/Olympus'], ['team=~(']])(
    'exits with 1 for %s',
    async (...args) => {
      expect((await tocsin('report', `--notifier.url=${notifier.url}`, ...args)).code).toBe(1);
    },
  );
});

describe('GET /api/tocsin/v1/report', () => {
  it('places the night in the given time zone', async () => {
    const { people } = (await notifier.request('GET', '/api/tocsin/v1/report?location=America/Denver')) as Report;
    expect(people).toEqual([{ name: 'alice', pages: 6, atNight: 0, nightsInterrupted: 0 }]);
  });

  it.each([
    'from=2026-01-05T00:00:00Z&to=2026-01-04T00:00:00Z',
    'from=soon',
    'location=Mars/Olympus',
    'filter=team=~"("',
  ])('rejects %s', async (query) =>
    expect((await fetch(`${notifier.url}/api/tocsin/v1/report?${query}`)).status).toBe(400),
  );
});
