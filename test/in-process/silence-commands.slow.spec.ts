import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Silence } from '@tocsin/api/silences';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { machineClock } from '@tocsin/common/time/clock';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { waitFor } from '../support/wait-for';
import { InProcessNotifier } from './support/in-process-notifier';

const HOUR_MS = 3_600_000;

const started = new Started();
let url: string;
let directory: TempDirectory;

beforeAll(async () => {
  directory = await started.add(new TempDirectory());
  ({ url } = await started.add(InProcessNotifier.start('route: {receiver: a}\nreceivers: [{name: a}]', machineClock)));
});
afterAll(() => started.stopAll());

const silence = (command: string, ...args: string[]) => tocsin('silence', command, `--notifier.url=${url}`, ...args);
const inHours = (hours: number): string => new Date(Date.now() + hours * HOUR_MS).toISOString();

/** Returns the silences for a job that haven't expired, the active ones first. */
async function listLive(job: string): Promise<Silence[]> {
  const response = await fetch(`${url}/api/v2/silences?expired=false&filter=job%3D${job}`);
  return (await response.json()) as Silence[];
}

/** A daily schedule whose occurrence began between one and two hours ago. */
const UNDER_WAY = `0 ${new Date(Date.now() - HOUR_MS).getUTCHours()} * * *`;

describe('tocsin silence add --repeat', () => {
  it('creates the first occurrence, and prints its ID and the next three', async () => {
    const schedule = ['--repeat=0 2 * * tue', '--location=Europe/Berlin', '--start=2099-03-20T00:00:00Z'];
    const { out, err } = await silence('add', 'job=weekly', '--comment=OPS', '--duration=2h', ...schedule);
    expect(await listLive('weekly')).toMatchObject([{ id: out.trim(), startsAt: '2099-03-24T01:00:00.000Z' }]);
    expect(err.split('\n')).toEqual([
      'Next occurrences (Europe/Berlin):',
      '  Tue 2099-03-24 02:00 to Tue 2099-03-24 04:00',
      '  Tue 2099-03-31 02:00 to Tue 2099-03-31 04:00',
      '  Tue 2099-04-07 02:00 to Tue 2099-04-07 04:00',
      '',
    ]);
  });

  it('begins with the occurrence that is under way', async () => {
    const { err } = await silence('add', 'job=nightly', '--comment=OPS', '--duration=3h', `--repeat=${UNDER_WAY}`);
    expect(err).toContain('Active now');
    expect((await listLive('nightly')).map(({ status }) => status.state)).toEqual(['active', 'pending']);
  });

  it.each([
    [['--repeat=0 2 8-14 * tue'], 0, 'which cron reads as "or"'],
    [['--repeat=daily'], 1, 'expected five fields of cron'],
    [['--repeat=0 2 * * *', '--until=2020-01-01T00:00:00Z'], 1, 'no occurrence begins before --until'],
    [['--repeat=0 2 * * *', '--end=2099-01-01T00:00:00Z'], 1, '--repeat cannot be used with --end'],
    [['--until=2030-01-01'], 1, '--until needs --repeat'],
  ])('responds to %j with exit code %d', async (flags, code, message) => {
    const result = await silence('add', 'job=other', '--comment=OPS', ...flags);
    expect(result).toMatchObject({ code, err: expect.stringContaining(message) });
  });
});

describe('tocsin silence apply', () => {
  /** Applies a file whose name is also the job that its entries match. */
  function apply(name: string, entries: Record<string, object>, ...flags: string[]) {
    const lines = Object.entries(entries).map(
      ([key, entry]) => `  ${key}: ${JSON.stringify({ matchers: [`job=${name}`], comment: key, ...entry })}`,
    );
    return silence('apply', directory.write(`${name}.yml`, `name: ${name}\nsilences:\n${lines.join('\n')}`), ...flags);
  }

  it('creates, changes, and expires its own silences, and changes nothing the second time', async () => {
    await silence('add', 'job=db', '--comment=others', '--annotation=tocsin_source=db-team/move');
    const move = { start: inHours(-1), end: inHours(5) };
    const entries = { move, open: { end: inHours(6) }, old: { end: inHours(-1) } };
    expect((await apply('db', entries, '--dry-run')).out).toMatch(/^Would create db\/move: \{job="db"\} from /);
    expect(await listLive('db')).toHaveLength(1);
    await apply('db', entries);
    const first = await listLive('db');
    expect(first.map(({ comment }) => comment)).toEqual(['others', 'move', 'open']);
    expect((await apply('db', entries)).out).toMatch(/^Skipped db\/old: it is over.*\nNo changes.\n$/);
    expect(await listLive('db')).toEqual(first);

    const { out } = await apply('db', { move: { ...move, end: inHours(7) } });
    expect(out).toMatch(/^Changed db\/move \(end\): .*\nExpired db\/open: .*\n$/);
    expect((await listLive('db')).map(({ id }) => id)).toEqual([first[0]?.id, first[1]?.id]);
  });

  it('changes only the pending occurrence of a series, and keeps a skip', async () => {
    const patch = { repeat: UNDER_WAY, duration: '3h' };
    await apply('fleet', { patch });
    const [active, pending] = (await listLive('fleet')) as [Silence, Silence];
    const [start, end] = [pending.startsAt, pending.endsAt].map((at) =>
      new Date(Date.parse(at) + 24 * HOUR_MS).toJSON(),
    );
    await silence('update', pending.id, `--start=${start}`, `--end=${end}`);
    expect((await apply('fleet', { patch })).out).toBe('No changes.\n');
    await apply('fleet', { patch: { ...patch, comment: 'new' } });
    expect(await listLive('fleet')).toMatchObject([active, { id: pending.id, startsAt: start, comment: 'new' }]);
    await apply('fleet', { patch: { ...patch, until: inHours(1) } });
    expect(await listLive('fleet')).toEqual([active]);
  });

  it('replaces a single silence with a series and back', async () => {
    await apply('turn', { work: { end: inHours(900) } });
    await apply('turn', { work: { repeat: '0 2 29 2 *', duration: '1s' } });
    expect(await listLive('turn')).toMatchObject([{ annotations: { tocsin_repeat: '0 2 29 2 *' } }]);
    await apply('turn', { work: { end: inHours(900) } });
    expect((await listLive('turn')).map(({ annotations }) => annotations)).toEqual([{ tocsin_source: 'turn/work' }]);
  });

  it('reports all mistakes with their positions, and changes nothing', async () => {
    const { code, err } = await apply('wrong', {
      good: { end: inHours(1) },
      a: { matchers: ['job=~"("'], end: 'tomorrow' },
      b: { repeat: '0 0 30 2 *', location: 'Berlin', duration: '1h' },
      c: { repeat: '0 * * * *', duration: '1h' },
      d: { duration: '1h' },
      e: { matchers: ['job=~".*"'], end: inHours(1) },
    });
    const lines = [...err.matchAll(/wrong\.yml:(\d+):\d+: /g)].map(([, line]) => Number(line));
    expect({ code, lines, live: await listLive('wrong') }).toEqual({ code: 1, lines: [4, 4, 5, 5, 6, 7, 8], live: [] });
  });
});

describe('tocsin silence run', () => {
  /** Starts a command that runs until `finish` gives it an exit code. */
  async function run(job: string, ...flags: string[]) {
    const file = directory.file(job);
    const script = `until [ -s "$0" ]; do sleep 0.05; done; exit $(cat "$0")`;
    const result = silence('run', `job=${job}`, '--comment=deploy', ...flags, '--', 'sh', '-c', script, file);
    await waitFor('the silence', async () => (await listLive(job)).length > 0);
    const [first] = (await listLive(job)) as [Silence];
    const finish = (code: number) => {
      directory.write(job, String(code));
      return result;
    };
    return { first, finish };
  }

  it('extends the silence while the command runs, and lets it linger afterward', async () => {
    const { first, finish } = await run('good', '--duration=9s', '--linger=1h');
    await waitFor('an extension', async () => (await listLive('good')).some(({ endsAt }) => endsAt > first.endsAt));
    expect((await finish(0)).code).toBe(0);
    expect((await listLive('good')).map(({ endsAt }) => endsAt > inHours(0.9))).toEqual([true]);
  });

  it('ends the silence immediately if the command fails, and passes the exit code on', async () => {
    const { finish } = await run('bad');
    expect((await finish(7)).code).toBe(7);
    expect(await listLive('bad')).toEqual([]);
  });

  it('does not renew a silence that someone has expired', async () => {
    const { first, finish } = await run('expired');
    await silence('expire', first.id);
    expect((await finish(0)).err).toContain('someone has expired the silence');
    expect(await listLive('expired')).toEqual([]);
  });

  it('runs the command with a warning if the server is unavailable', async () => {
    const args = ['job=a', '--comment=deploy', '--notifier.url=http://127.0.0.1:1', '--', 'sh', '-c', 'kill -TERM $$'];
    const warning = expect.stringContaining('warning: running the command without a silence');
    expect(await tocsin('silence', 'run', ...args)).toMatchObject({ code: 143, err: warning });
  });

  it('ends a silence whose creation got no response', async () => {
    let count = 0;
    const proxy = createServer((incoming, outgoing) => {
      const { method, headers } = incoming;
      const forwarded = request(url + incoming.url, { method, headers }, (response) =>
        response.pipe(outgoing.writeHead(++count === 1 ? 504 : response.statusCode!)),
      );
      incoming.pipe(forwarded);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void proxy.close());
    const proxyFlag = `--notifier.url=http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const { err } = await tocsin('silence', 'run', 'job=lost', '--comment=deploy', proxyFlag, '--', 'false');
    expect(err).toContain('504');
    expect(await listLive('lost')).toEqual([]);
  });

  it('does not run the command if the server rejects the silence', async () => {
    const { code } = await silence('run', 'job=~.*', '--comment=deploy', '--', 'touch', directory.file('ran'));
    expect([code, existsSync(directory.file('ran'))]).toEqual([1, false]);
  });

  it.each([
    [['job=a', '--', 'no-such-program'], 127],
    [['job=a', 'true'], 1],
    [['--', 'true'], 1],
  ])('exits for %j with %d', async (args, code) => {
    expect((await silence('run', '--comment=deploy', ...args)).code).toBe(code);
  });
});
