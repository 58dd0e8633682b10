import { type Log, nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { FileTargets } from './file-targets.loader';

const ONE = '[{"targets": ["a:1"]}]';

let folder: string;
let errors: string[];
const log: Log = { ...nullLog, error: (_, fields) => void errors.push(String(fields?.['err'])), child: () => log };

beforeEach(() => {
  folder = testDirectory();
  errors = [];
});

function targetsIn(name: string): FileTargets {
  return new FileTargets({ kind: 'file', files: [join(folder, name)], refreshIntervalMs: 3_600_000 }, log);
}

describe('FileTargets', () => {
  it.each([
    ['an empty JSON file', 'a.json', '', 'a.json: not valid JSON: Unexpected end of JSON input'],
    ['YAML in a JSON file', 'a.json', '- targets: [b]', /a\.json: not valid JSON: /],
    ['null as a group, in JSON', 'a.json', '[null]', /a\.json: /],
    ['null as a group, in YAML', 'a.yml', '[null]', /a\.yml:1:1: empty or null target group/],
  ])('keeps the last targets while there is %s', async (_, name, text, error) => {
    const targets = targetsIn(name);
    writeFileSync(join(folder, name), ONE);
    const before = await targets.find();
    expect(before).toMatchObject([{ targets: [{ __address__: 'a:1' }] }]);
    writeFileSync(join(folder, name), text);
    expect(await targets.find()).toEqual(before);
    expect(targets.hasFailed).toBe(true);
    rmSync(join(folder, name));
    await targets.find();
    expect(targets.hasFailed).toBe(false);
    expect(errors).toEqual([typeof error === 'string' ? expect.stringContaining(error) : expect.stringMatching(error)]);
  });

  it('reports the error of a file again if the file was removed meanwhile', async () => {
    const targets = targetsIn('*.json');
    const file = join(folder, 'a.json');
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
    writeFileSync(join(folder, 'a.yml'), ONE);
    expect(await targets.find()).toHaveLength(1);
    writeFileSync(join(folder, 'a.yml'), '');
    expect(await targets.find()).toEqual([]);
  });

  it.each<[string, () => void, () => void]>([
    [
      'a link that leads elsewhere',
      () => symlinkSync('release-1', join(folder, 'current')),
      () => {
        rmSync(join(folder, 'current'));
        symlinkSync('release-2', join(folder, 'current'));
      },
    ],
    ['created later', () => undefined, () => mkdirSync(join(folder, 'current'))],
    [
      'created again',
      () => mkdirSync(join(folder, 'current')),
      () => {
        rmSync(join(folder, 'current'), { recursive: true });
        mkdirSync(join(folder, 'current'));
      },
    ],
  ])('notices changes in a folder that is %s', async (_, create, replace) => {
    for (const release of ['release-1', 'release-2']) mkdirSync(join(folder, release));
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
        writeFileSync(join(folder, 'current/a.json'), ONE);
        await new Promise((resolve) => setTimeout(resolve, 10));
        return changes > before;
      })
      .toBe(true);
  });
});
