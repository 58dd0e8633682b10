import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findUnlistedRuleFile } from './unlisted-rule-file.loader';

describe('findUnlistedRuleFile', () => {
  it("finds only the files of a rule directory that aren't loaded", async () => {
    const directory = await mkdtemp(join(tmpdir(), 'rules-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    for (const name of ['a.yml', 'b.rules']) await writeFile(join(directory, name), '- alert: DiskFull');
    expect(await findUnlistedRuleFile('DiskFull', [directory], null)).toBe(join(directory, 'b.rules'));
  });
});
