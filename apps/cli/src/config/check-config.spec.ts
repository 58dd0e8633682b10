import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { tocsin, tocsinWith } from '../testing/fake-server';

describe('tocsin check config', () => {
  const folder = mkdtempSync(join(tmpdir(), 'check-config-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('names the right command for a rule file', async () => {
    const file = join(folder, 'rules.yml');
    writeFileSync(file, 'groups: []\n');
    expect(await tocsin('check', 'config', file)).toMatchObject({
      code: 1,
      err: `${file}: this is a rule file: check it with 'tocsin check rules'\ntocsin: error: failed to validate 1 file(s)\n`,
    });
  });

  it('names the right command for an on-call file', async () => {
    const file = join(folder, 'oncall.yml');
    writeFileSync(file, 'people: {}\n');
    const { code, err } = await tocsin('check', 'config', file);
    expect(code).toBe(1);
    expect(err).toContain(`check it with 'tocsin check config alertmanager.yml --oncall.file=${file}'`);
  });

  it.each([
    ['name: db\nsilences: { move: { matchers: [a=b], comment: c, end: 2030-02-01 18:00 } }', 0, ' - 1 silences'],
    ['name: db\nsilences: { move: { matchers: [a=b], comment: c, end: soon } }', 1, 'yml:2:55: expected a time'],
    ['silences: { move: { matchers: [a=b], comment: c, end: 2030-02-01 } }', 1, '"name"'],
    ['name: db\nsilence: { move: { matchers: [a=b], comment: c, end: 2030-02-01 } }', 1, 'did you mean "silences"'],
    ['silences: { max_duration: 7d }', 0, ' - 0 roles'],
  ])('tells a file of silences from an access file, and checks it without a server: %j', async (text, code, said) => {
    const file = join(folder, 'silences.yml');
    writeFileSync(file, text);
    const result = await tocsin('check', 'config', file);
    expect(result.out + result.err).toContain(said);
    expect(result.code).toBe(code);
  });

  it('fails if it was given an on-call file, but no configuration to check it with', async () => {
    const file = join(folder, 'prometheus.yml');
    writeFileSync(file, 'scrape_configs: []\n');
    const result = await tocsin('check', 'config', file, '--oncall.file=missing.yml');
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('--oncall.file was not checked') });
    expect(await tocsinWith({ TOCSIN_ONCALL_FILE: 'missing.yml' }, 'check', 'config', file)).toMatchObject({ code: 0 });
  });

  it('also checks the files that TOCSIN_ONCALL_FILE and TOCSIN_EXTENSIONS_FILE name, as a notifier reads them', async () => {
    const file = join(folder, 'alertmanager.yml');
    const added = join(folder, 'added.yml');
    writeFileSync(file, 'route: { receiver: team }\nreceivers: [{ name: team }]\n');
    writeFileSync(added, 'nonsense: 1\n');
    expect(await tocsin('check', 'config', file)).toMatchObject({ code: 0 });
    for (const variable of ['TOCSIN_ONCALL_FILE', 'TOCSIN_EXTENSIONS_FILE'])
      expect(await tocsinWith({ [variable]: added }, 'check', 'config', file), variable).toMatchObject({
        code: 1,
        err: expect.stringContaining(`${added}:1:1`) as string,
      });
  });
});
