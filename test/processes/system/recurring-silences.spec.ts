import { existsSync } from 'node:fs';
import type { Silence } from '@tocsin/api/silences';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Amtool } from '../../support/amtool';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
let tocsin: Tocsin;

beforeAll(async () => {
  tocsin = await started.add(startNotifier({ config: 'route: { receiver: a }\nreceivers: [{ name: a }]' }));
});
afterAll(() => started.stopAll());

async function listLive(job: string): Promise<Silence[]> {
  const response = await fetch(`${tocsin.url}/api/v2/silences?expired=false&filter=job%3D${job}`);
  return (await response.json()) as Silence[];
}

describe('a recurring silence', () => {
  it('survives kill -9, and amtool lists, edits, and expires its occurrences', async () => {
    const annotations = { tocsin_repeat: '0 2 29 2 *' };
    const body = JSON.stringify({
      matchers: [{ name: 'job', value: 'backup', isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: 'alice',
      comment: 'old',
      annotations,
    });
    const headers = { 'content-type': 'application/json' };
    await fetch(`${tocsin.url}/api/v2/silences`, { method: 'POST', headers, body });
    await tocsin.kill();
    await tocsin.restart();
    const amtool = await started.add(new Amtool(tocsin.url));
    const [active, pending] = (await listLive('backup')) as [Silence, Silence];
    expect((await amtool.run(['silence', 'query', '-q'])).out).toBe(`${active.id}\n${pending.id}\n`);

    await amtool.run(['silence', 'update', '--duration=3h', active.id]);
    await amtool.run(['silence', 'update', '--comment=new', pending.id]);
    const [extended, edited] = await listLive('backup');
    expect(Date.parse(extended?.endsAt ?? '') - Date.parse(active.startsAt)).toBe(3 * 3_600_000);
    expect(edited).toMatchObject({ id: pending.id, endsAt: pending.endsAt, comment: 'new', annotations });

    await amtool.run(['silence', 'expire', active.id]);
    expect(await listLive('backup')).toEqual([edited]);
    await amtool.run(['silence', 'expire', pending.id]);
    expect(await listLive('backup')).toEqual([]);
  });
});

describe('tocsin silence run', () => {
  it('passes a signal on to its command, and ends the silence when that fails', async () => {
    const ready = (await started.add(new TempDirectory())).file('ready');
    const script = `trap 'exit 9' TERM; touch "$0"; while :; do sleep 0.05; done`;
    const args = ['silence', 'run', 'job=api', '--comment=deploy', `--notifier.url=${tocsin.url}`];
    const run = await started.add(
      RunningProcess.spawn({ command: PROGRAM, args: [...args, '--', 'sh', '-c', script, ready] }),
    );
    await waitFor('the command', () => existsSync(ready));
    expect(await listLive('api')).toHaveLength(1);
    run.signal('SIGTERM');
    expect((await run.exited).code).toBe(9);
    expect(await listLive('api')).toEqual([]);
  });
});
