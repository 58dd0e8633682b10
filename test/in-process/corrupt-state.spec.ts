import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { type Log, type LogFields, nullLog } from '@tocsin/common/log/log';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { startNotifier } from '@tocsin/notifier/main';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { openBackend } from '@tocsin/state/instance/backend';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getAlerts, metric, postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { type Random, seededRandom } from '../support/random';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { waitFor } from '../support/wait-for';
import { WebhookSink } from '../support/webhook-sink';
import { MovableClock } from './support/movable-clock';

const started = new Started();
let directory: TempDirectory;
let sink: WebhookSink;
let logged: LogFields[];
const log: Log = { ...nullLog, error: (_, fields = {}) => void logged.push(fields) };

beforeEach(async () => {
  directory = await started.add(new TempDirectory());
  sink = await started.add(WebhookSink.start());
  logged = [];
  directory.write(
    'alertmanager.yml',
    `
route: { receiver: a, group_by: [alertname], group_wait: 0s, group_interval: 1s }
receivers: [{ name: a, webhook_configs: [{ url: "${sink.url}" }] }]
`,
  );
});
afterEach(() => started.stopAll());

async function start(data: string) {
  const clock = new MovableClock();
  const backend = await openBackend({ redisUrl: null, redisPrefix: '', storagePath: directory.file(data), clock, log });
  const options = { ...DEFAULT_OPTIONS, configFile: directory.file('alertmanager.yml'), instance: 'one' };
  const { url, stop } = await startNotifier({ ...options, backend });
  return { url, stop: () => stop().then(() => backend.close()) };
}

async function silence(url: string, alertname: string): Promise<void> {
  const response = await fetch(`${url}/api/v2/silences`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      matchers: [{ name: 'alertname', value: alertname, isRegex: false, isEqual: true }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: 'x',
      comment: 'x',
    }),
  });
  expect(response.status).toBe(200);
}

/** The state of a notifier with an alert that it has notified, and a silence. */
async function writeState(): Promise<void> {
  const { url, stop } = await start('data');
  await silence(url, 'silenced');
  await postAlerts(url, [anAlert({ alertname: 'kept' })]);
  await waitFor('the notification', () => sink.accepted.length === 1);
  await stop();
}

/** Requests that read the whole state. */
async function fetchStatuses(url: string): Promise<number[]> {
  const paths = ['/-/ready', '/api/v2/alerts', '/api/v2/alerts/groups', '/api/v2/silences', '/api/tocsin/v1/timeline'];
  return Promise.all(paths.map(async (path) => (await fetch(url + path)).status));
}
const ALL_OK = [200, 200, 200, 200, 200];

async function silences(url: string): Promise<unknown[]> {
  return (await (await fetch(`${url}/api/v2/silences`)).json()) as unknown[];
}

const ALERT = '{"v":1,"labels":{"alertname":"x"},"annotations":{},"startsAtMs":1,"generatorURL":"","timeout":true';
const SILENCE = '"annotations":{},"startsAtMs":1,"endsAtMs":2,"updatedAtMs":1,"createdBy":"","comment":""';

// cspell:ignore groupa

/** Rows that cannot be read. */
const BAD_ROWS: readonly (readonly [table: string, key: string, value: string])[] = [
  ['alerts', '000000999991', 'aaaa 1 2 3 {"v":1'],
  ['alerts', '000000999992', 'bbbb 1 2 3 {}'],
  ['alerts', '000000999993', `cccc 1 2 3 ${ALERT},"startsAtOffsetMin":null,"endsAtOffsetMin":0}`],
  ['alerts', '000000999994', `dddd 1 1e99 3 ${ALERT},"startsAtOffsetMin":0,"endsAtOffsetMin":0}`],
  ['alerts', '000000999995', `eeee 1 2 3 ${ALERT.replace('"x"', '7')},"startsAtOffsetMin":0,"endsAtOffsetMin":0}`],
  ['alerts', '000000999996', `ab"\u0001 1 2 3 ${ALERT},"startsAtOffsetMin":0,"endsAtOffsetMin":0}`],
  ['alerts', 'not a number', 'ffff 1 2 3 {}'],
  ['silences', 'a', '1 {"v":1}'],
  ['silences', 'b', '\u0000\ufffd'],
  ['silences', 'c', `1 {"v":1,"sets":[[]],${SILENCE}}`],
  ['silences', 'd', `1 {"v":1,"sets":[[["a","~","b"]]],${SILENCE}}`],
  ['silence-matches', 'a', '"yesterday"'],
  ['notification-log', '000000999991', 'group%20a/webhook/0 1 {"rev'],
  [
    'notification-log',
    '000000999992',
    '5:groupa/webhook/0 1 {"revision":1,"sequence":1,"lastNotified":{},"pending":null}',
  ],
  ['notification-expiry', 'group', '{'],
  ['due-log-groups', '000000999991', '4:laneid x y z'],
  ['due-log-deliveries', '000000999991', '4:laneid 1e99 1 0'],
  ['timeline', '000000999991', 'garbage'],
  ['liveness', 'liveness', '{"aliveMs":null}'],
  ['used-configs', '7', '{"hash":"7"}'],
];

describe('state with unreadable rows', () => {
  it('is loaded without them, and they are counted and kept', async () => {
    await writeState();
    const store = await DiskStore.open(directory.file('data'));
    for (const [table, key, value] of BAD_ROWS) store.textTable(table).put(key, value);
    await store.close();

    const { url } = await started.add(await start('data'));
    expect(await fetchStatuses(url)).toEqual(ALL_OK);
    expect((await getAlerts(url)).map(({ labels }) => labels['alertname'])).toEqual(['kept']);
    expect(await silences(url)).toHaveLength(1);
    const toRepair = BAD_ROWS.filter(([table]) => table !== 'notification-log');
    expect(await metric(url, 'tocsin_state_unreadable_rows')).toBe(toRepair.length);
    const kept = readFileSync(directory.file('data/unreadable-rows.jsonl'), 'utf8').trimEnd().split('\n');
    const tables = kept.map((line) => (JSON.parse(line) as { table: string }).table);
    expect(tables.sort()).toEqual(BAD_ROWS.map(([table]) => table).sort());
  });
});

describe('a corrupt state file', () => {
  const file = (): string => directory.file('data/state.sqlite');

  it.each([
    ['emptied', () => truncateSync(file())],
    ['overwritten', () => writeFileSync(file(), 'x'.repeat(100_000))],
  ])('that was %s is reported, and notifications go on', async (_, damage) => {
    await writeState();
    damage();
    const { url } = await started.add(await start('data'));
    expect(await fetchStatuses(url)).toEqual(ALL_OK);
    expect(logged).toHaveLength(1);
    expect(await metric(url, 'tocsin_state_unreadable_rows')).toBeGreaterThan(0);
    await postAlerts(url, [anAlert({ alertname: 'new' })]);
    await waitFor('the new notification', () => sink.accepted.length > 1);
  });

  it('never prevents the start, whatever is corrupt', async () => {
    await writeState();
    const clean = readFileSync(file());
    const random = seededRandom('damaged state');
    for (let run = 0; run < randomRuns(100); run++) {
      cpSync(directory.file('data'), directory.file('run'), {
        recursive: true,
        filter: (name) => !name.endsWith('/lock'),
      });
      const { bytes, what } = corruptBytes(clean, random);
      writeFileSync(directory.file('run/state.sqlite'), bytes);
      const { url, stop } = await start('run');
      expect(await fetchStatuses(url), what).toEqual(ALL_OK);
      await stop();
      rmSync(directory.file('run'), { recursive: true });
    }
  });
});

function corruptBytes(clean: Buffer, random: Random): { bytes: Buffer; what: string } {
  const bytes = Buffer.from(clean);
  const at = random.integer(0, bytes.length - 1);
  const page = at - (at % 4_096);
  switch (random.pick(['byte', 'byte', 'byte', 'text', 'text', 'page', 'end'])) {
    case 'text': {
      // Most bytes are unused. Look for a row.
      const start = bytes.indexOf(random.pick(['"sets"', '"labels"', '"revision"', '"state"', 'silences', 'alerts']));
      const place = Math.max(0, start + random.integer(-20, 100));
      bytes[place] = random.integer(0, 255);
      return { bytes, what: `byte ${place}` };
    }
    case 'page':
      return { bytes: bytes.fill(0, page, page + 4_096), what: `page at ${page}` };
    case 'end':
      return { bytes: bytes.subarray(0, at), what: `end at ${at}` };
    default:
      bytes[at] = random.integer(0, 255);
      return { bytes, what: `byte ${at}` };
  }
}
