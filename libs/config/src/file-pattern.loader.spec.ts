import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { diagnoseUnmatchedPattern } from './file-pattern.loader';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-patterns-'));
  for (const name of ['empty', 'others', 'similar', 'etc']) mkdirSync(join(folder, name));
  for (const name of ['others/alertmanager.yml', 'similar/slack.tpl', 'empty/..data'])
    writeFileSync(join(folder, name), '');
});
afterAll(() => rmSync(folder, { recursive: true }));

async function why(pattern: string, isForOtherMachine = false): Promise<string> {
  const use = {
    similar: /\.(?:tmpl|tpl)$/,
    directory: join(folder, 'etc'),
    except: new Set<string>(),
    isForOtherMachine,
  };
  const reason = await diagnoseUnmatchedPattern(join(folder, pattern), use);
  return reason.kind === 'mistake' ? reason.message.replaceAll(`${folder}/`, '') : reason.kind;
}

describe('diagnoseUnmatchedPattern', () => {
  it.each([
    ['none/*.tmpl', 'no file matches "none/*.tmpl": there is no directory "none"'],
    ['none/*/*.tmpl', 'no file matches "none/*/*.tmpl": there is no directory "none"'],
    ['empty/*.tmpl', 'no file matches "empty/*.tmpl"'],
    ['similar/*.tmpl', 'no file matches "similar/*.tmpl", but there is "slack.tpl"'],
    ['others/slack.tmpl', 'no file matches "others/slack.tmpl"'],
  ])('reports %s', async (pattern, message) => expect(await why(pattern)).toBe(message));

  it('accepts a wildcard for a directory with other files, as charts have it', async () => {
    expect(await why('others/*.tmpl')).toBe('may be intended');
  });

  it('knows nothing about directories of other machines', async () => {
    expect(await why('none/*.tmpl', true)).toBe('unknown');
    expect(await why('etc/none/*.tmpl', true)).toMatch(/there is no directory/);
    expect(await why('similar/*.tmpl', true)).toMatch(/there is "slack\.tpl"/);
  });
});
