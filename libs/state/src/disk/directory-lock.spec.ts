import { lstatSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';
import { type ChildProgram, useProgram } from '@tocsin/common/testing/child-program';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { lockDirectory, makeDirectory } from './directory-lock';

const start = useProgram(`
  import { lockDirectory } from '@tocsin/state/disk/directory-lock';
  lockDirectory(process.argv[2]).then(
    () => { console.log('held'); setInterval(() => {}, 1000); },
    (error) => console.log(error.message),
  );
`);
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-lock-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

async function startHolder(path = folder): Promise<ChildProgram> {
  const program = start([path]);
  expect(await program.firstLine()).toBe('held');
  return program;
}

describe('lockDirectory', () => {
  it('rejects a path that another process holds, naming path and pid', async () => {
    const holder = await startHolder();
    await expect(lockDirectory(folder)).rejects.toMatchObject({
      code: STORAGE_IN_USE,
      message: `storage path ${folder} is in use by another Tocsin process (pid ${holder.pid}): stop it, or choose another directory with --storage.path`,
    });
  });

  it('rejects a path that this process holds', async () => {
    const lock = await lockDirectory(folder);
    await expect(lockDirectory(folder)).rejects.toThrow('in use by this process already');
    await lock.release();
  });

  it('takes over immediately from a holder that was killed', async () => {
    const holder = await startHolder();
    await holder.kill();
    // Time stands still, so waiting for the old lock to expire would never end.
    vi.useFakeTimers({ toFake: ['Date', 'setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const lock = await lockDirectory(folder);
    await lock.release();
    expect(readdirSync(join(folder, 'lock')).filter((name) => name.endsWith('.sock'))).toEqual([]);
  });

  it('keeps rejecting a path whose holder is stopped', async () => {
    const holder = await startHolder();
    holder.child.kill('SIGSTOP');
    for (let attempt = 0; attempt < 20; attempt++)
      await expect(lockDirectory(folder)).rejects.toThrow(`pid ${holder.pid}`);
  });

  it.each([
    ['made absolute', (link: string) => symlinkSync('/old/data/lock/7:holder-723b55117e84.sock', link)],
    ['turned into a file', (link: string) => writeFileSync(link, '7:holder-723b55117e84.sock')],
  ])('takes over a link that copying the directory has %s', async (_, create) => {
    makeDirectory(join(folder, 'lock'));
    create(join(folder, 'lock', 'holder-1'));
    await startHolder();
    await expect(lockDirectory(folder)).rejects.toMatchObject({ code: STORAGE_IN_USE });
  });

  it('works on a full disk', async () => {
    for (let time = 0; time < 2; time++) await (await lockDirectory(folder)).release();
    const entries = readdirSync(join(folder, 'lock')).map((name) => lstatSync(join(folder, 'lock', name)));
    expect(entries.filter((entry) => !entry.isSymbolicLink())).toEqual([]);
    expect(entries).toHaveLength(1);
  });

  it('gives a released path to the next', async () => {
    await (await lockDirectory(folder)).release();
    await startHolder();
  });

  it('gives the path of a dead holder to exactly one of several starters', async () => {
    const holder = await startHolder();
    await holder.kill();
    const said = await Promise.all(Array.from({ length: 4 }, () => start([folder]).firstLine()));
    expect(said.filter((line) => line === 'held')).toHaveLength(1);
  });

  it.each(['a free path', 'the path of a dead holder'])(
    'gives %s to exactly one of several callers at once',
    async (path) => {
      if (path !== 'a free path') await (await startHolder()).kill();
      const results = await Promise.allSettled(Array.from({ length: 5 }, () => lockDirectory(folder)));
      const held = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      expect(held).toHaveLength(1);
      await held[0]?.release();
    },
  );

  it('locks a path that is too long for a socket', async () => {
    const long = join(folder, 'x'.repeat(120));
    const holder = await startHolder(long);
    await expect(lockDirectory(long)).rejects.toThrow(`pid ${holder.pid}`);
    await holder.kill();
    await (await lockDirectory(long)).release();
  });
});

describe('makeDirectory', () => {
  it('creates a directory and its parents, and accepts an existing one', () => {
    const path = join(folder, 'a/b/c');
    makeDirectory(path);
    makeDirectory(path);
    expect(statSync(path).isDirectory()).toBe(true);
  });

  it.runIf(process.platform === 'linux').each(['/proc/x', '/proc/x/y'])('rejects %s immediately', (path) => {
    expect(() => makeDirectory(path)).toThrow('cannot create a directory in /proc');
  });

  it('rejects a file, and a path below one', () => {
    const file = join(folder, 'file');
    writeFileSync(file, '');
    expect(() => makeDirectory(file)).toThrow(`${file} is not a directory`);
    expect(() => makeDirectory(join(file, 'x'))).toThrow(`${file} is not a directory`);
  });
});
