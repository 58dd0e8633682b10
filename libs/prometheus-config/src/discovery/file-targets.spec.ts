import { type Log, nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { FileTargets } from './file-targets.loader';

const ONE = '[{"targets": ["a:1"]}]';

let directory: string;
let errors: string[];
const log: Log = { ...nullLog, error: (_, fields) => void errors.push(String(fields?.['err'])), child: () => log };

beforeEach(() => {
  directory = testDirectory();
  errors = [];
});

function targetsIn(name: string): FileTargets {
  return new FileTargets({ kind: 'file', files: [join(directory, name)], refreshIntervalMs: 3_600_000 }, log);
}

describe('FileTargets', () => {
  it.each([
    ['an empty JSON file', 'a.json', '', 'a.json: not valid JSON: Unexpected end of JSON input'],
    ['YAML in a JSON file', 'a.json', '- targets: [b]', /a\.json: not valid JSON: /],
    ['null as a group, in JSON', 'a.json', '[null]', /a\.json: /],
    ['null as a group, in YAML', 'a.yml', '[null]', /a\.yml:1:1: empty or null target group/],
  ])('keeps the last targets while there is %s', async (_, name, text, error) => {
    const targets = targetsIn(name);
    writeFileSync(join(directory, name), ONE);
    const before = await targets.find();
    expect(before).toMatchObject([{ targets: [{ __address__: 'a:1' }] }]);
    writeFileSync(join(directory, name), text);
    expect(await targets.find()).toEqual(before);
    expect(targets.hasFailed).toBe(true);
    rmSync(join(directory, name));
    await targets.find();
    expect(targets.hasFailed).toBe(false);
    expect(errors).toEqual([typeof error === 'string' ? expect.stringContaining(error) : expect.stringMatching(error)]);
  });

  it('reports the error of a file again if the file was removed meanwhile', async () => {
    const targets = targetsIn('*.json');
    const file = join(directory, 'a.json');
    for (let times = 0; times < 2; times++) {
      writeFileSync(file, '');
      await targets.find();
      await targets.find();
      rmSync(file);
      await targets.find();
    }
    expect(errors).toHaveLength(2);
  });

  it('removes the targets of an empty YAML file, as Prometheus does', async () => {
    const targets = targetsIn('a.yml');
    writeFileSync(join(directory, 'a.yml'), ONE);
    expect(await targets.find()).toHaveLength(1);
    writeFileSync(join(directory, 'a.yml'), '');
    expect(await targets.find()).toEqual([]);
  });

  it.each<[string, () => void, () => void]>([
    [
      'a link that leads elsewhere',
      () => symlinkSync('release-1', join(directory, 'current')),
      () => {
        rmSync(join(directory, 'current'));
        symlinkSync('release-2', join(directory, 'current'));
      },
    ],
    ['created later', () => undefined, () => mkdirSync(join(directory, 'current'))],
    [
      'created again',
      () => mkdirSync(join(directory, 'current')),
      () => {
        rmSync(join(directory, 'current'), { recursive: true });
        mkdirSync(join(directory, 'current'));
      },
    ],
  ])('notices changes in a directory that is %s', async (_, create, replace) => {
    for (const release of ['release-1', 'release-2']) mkdirSync(join(directory, release));
    create();
    const targets = targetsIn('current/*.json');
    let changes = 0;
    onTestFinished(targets.watch(() => void changes++));
    await targets.find();
    replace();
    await targets.find();
    // Those of the replacement itself may arrive late.
    await expect
      .poll(async () => {
        const before = changes;
        writeFileSync(join(directory, 'current/a.json'), ONE);
        await new Promise((resolve) => setTimeout(resolve, 10));
        return changes > before;
      })
      .toBe(true);
  });
});
