import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { machineClock } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RuleFiles } from './rule-files.loader';

const http = { userAgent: 'Tocsin/0', clock: machineClock, environment: { TEAM: 'web' } };
const options = {
  http,
  defaults: { intervalMs: 60_000, queryOffsetMs: 0 },
  nameMode: 'utf8',
  language: 'promql',
} as const;
let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rules-'));
  await mkdir(join(folder, 'more'));
});

afterEach(() => rm(folder, { recursive: true }));

function write(name: string, text: string): Promise<void> {
  return writeFile(join(folder, name), text);
}

function load(...patterns: readonly string[]) {
  return loadAll(patterns.map((pattern) => join(folder, pattern)));
}

function loadAll(patterns: readonly string[]) {
  return new RuleFiles().load(patterns, options);
}

function ruleGroup(name: string): string {
  return `groups: [{name: ${name}, rules: [{alert: A, expr: up}]}]`;
}

describe('RuleFiles, for paths, patterns and URLs,', () => {
  it.each(['.', './'])('reads the YAML files of the ConfigMap %s under their unresolved paths', async (path) => {
    await write('more/b.yml', ruleGroup('b'));
    await symlink('more', join(folder, '..data'));
    await symlink('..data/b.yml', join(folder, 'b.yml'));
    await write('a.yaml', ruleGroup('a'));
    await mkdir(join(folder, 'directory.yml'));
    for (const name of ['.hidden.yml', 'b.yml.bak', 'README.md', 'more/nested.yml']) await write(name, 'not: rules');
    const groups = ['a.yaml', 'b.yml'].map((name) => ({ file: join(folder, name) }));
    expect(await load(path, 'b.yml')).toMatchObject({ ok: true, groups });
  });

  it('reads paths and patterns in order, each file once', async () => {
    await write('b.yml', ruleGroup('b'));
    await write('a.yml', ruleGroup('a'));
    await write('other.txt', 'not: rules');
    await write('more/c.yml', ruleGroup('c'));
    const loaded = await load('b.yml', '*.yml', 'more/[a-c].yml');
    expect(loaded).toMatchObject({ ok: true });
    expect(loaded.ok && loaded.groups.map(({ file, name }) => [file, name])).toEqual([
      [join(folder, 'b.yml'), 'b'],
      [join(folder, 'a.yml'), 'a'],
      [join(folder, 'more', 'c.yml'), 'c'],
    ]);
  });

  it('parses only files that have changed since the last load', async () => {
    const files = new RuleFiles();
    const groups = async (intervalMs = 60_000) => {
      const defaults = { ...options.defaults, intervalMs };
      const loaded = await files.load([join(folder, '*.yml')], { ...options, defaults });
      return loaded.ok ? loaded.groups : [];
    };
    await write('a.yml', ruleGroup('a'));
    await write('b.yml', ruleGroup('b'));
    const [a, b] = await groups();
    await write('b.yml', ruleGroup('c'));
    const changed = await groups();
    expect(changed[0]).toBe(a);
    expect(changed[1]?.name).toBe('c');
    await write('b.yml', ruleGroup('b'));
    const again = await groups();
    expect(again[1]).toEqual(b);
    expect(again[1]).not.toBe(b);
    expect((await groups(15_000)).map(({ intervalMs }) => intervalMs)).toEqual([15_000, 15_000]);
  });

  it('supports ** and {a,b} in patterns, and reads each file once in spite of links', async () => {
    await mkdir(join(folder, 'more', '..2026_01', 'deep'), { recursive: true });
    await write('more/..2026_01/deep/d.yml', ruleGroup('d'));
    await symlink('..2026_01', join(folder, 'more', '..data'));
    await symlink('..data/deep', join(folder, 'more', 'deep'));
    await symlink('..', join(folder, 'more', 'up'));
    await write('a.yml', ruleGroup('a'));
    await write('b.rules', ruleGroup('b'));
    await write('more/c.yml', ruleGroup('c'));
    const names = async (pattern: string) => {
      const loaded = await load(pattern);
      return loaded.ok && loaded.groups.map(({ name }) => name);
    };
    expect(await names('**/*.yml')).toEqual(['a', 'c', 'd']);
    expect(await names('more/**/*.yml')).toEqual(['c', 'd', 'a']);
    expect(await names('{a.yml,b.*}')).toEqual(['a', 'b']);
    expect(await names('**/{b,c}.{yml,rules}')).toEqual(['b', 'c']);
  });

  it('reads files from web servers, and reports failures', async () => {
    const server = await HttpPeer.start(({ target }, response) => {
      if (target.startsWith('/rules')) response.end(ruleGroup('far'));
      else response.writeHead(404).end('no such file');
    });
    try {
      const url = server.origin().replace('http://', 'http://user:secret@');
      const loaded = await loadAll([`${url}/rules?of=web`]);
      expect(loaded.ok && loaded.groups.map(({ file, name }) => [file, name])).toEqual([
        [`${server.origin()}/rules?of=web`, 'far'],
      ]);
      expect(server.requests[0]?.headers.authorization).toMatch(/^Basic /);
      expect(await loadAll([`${url}/none`, 's3://bucket/rules'])).toEqual({
        ok: false,
        errors: [
          '"s3://bucket/rules": unsupported scheme s3 of a rule file, expected http, https or a path',
          `${server.origin()}/none: bad response status 404`,
        ],
      });
    } finally {
      await server.stop();
    }
  });

  it('hides secrets in the URLs of files, and keeps files apart whose URLs differ only in them', async () => {
    const server = await HttpPeer.start(({ target }, response) => response.end(ruleGroup(target.slice(-3))));
    try {
      const url = `${server.origin()}/rules?private_token=`;
      const loaded = await loadAll([`${url}token-one`, `${url}token-two`]);
      expect(loaded.ok && loaded.groups.map(({ file, name }) => [file, name])).toEqual([
        [`${url}xxxxx`, 'one'],
        [`${url}xxxxx (2)`, 'two'],
      ]);
    } finally {
      await server.stop();
    }
  });

  it('reads all YAML documents of a file, and replaces %{NAME} by environment variables', async () => {
    const two = (first: string, second: string) => `%YAML 1.1\n---\n${first}\n---\n# more\n${second}\n`;
    const group = (name: string, owner: string) =>
      `groups:\n- name: ${name}\n  rules: [{alert: A, expr: up, labels: {owner: '${owner}'}}]`;
    await write('a.yml', two(group('one', '%{TEAM}'), group('two', '%{NOBODY}')));
    const loaded = await load('a.yml');
    expect(loaded.ok && loaded.groups.map(({ name, rules }) => [name, rules[0]?.labels['owner']])).toEqual([
      ['one', 'web'],
      ['two', '%{NOBODY}'],
    ]);
    await write('a.yml', two(group('one', ''), group('one', '')));
    const file = join(folder, 'a.yml');
    expect(await load('a.yml')).toEqual({
      ok: false,
      errors: [`${file}: 9:3: groupname: "one" is repeated in the same file`],
    });
    await write('a.yml', two(group("''", ''), 'grps: []'));
    expect(await load('a.yml')).toEqual({
      ok: false,
      errors: [
        `${file}: 4:3: Groupname must not be empty`,
        `${file}: 8:1: unknown field "grps", expected groups, namespace`,
      ],
    });
  });

  it('allows the same group name in different files', async () => {
    await write('a.yml', ruleGroup('g'));
    await write('b.yml', ruleGroup('g'));
    const loaded = await load('*.yml');
    expect(loaded.ok && new Set(loaded.groups.map(({ id }) => id)).size).toBe(2);
  });

  it('returns no groups for a pattern without matching files', async () => {
    expect(await load('*.yml', 'nowhere/*.yml')).toEqual({ ok: true, groups: [], warnings: [], errors: [] });
  });

  it('rejects a path that does not exist', async () => {
    expect(await load('gone.yml')).toEqual({
      ok: false,
      errors: [`"${join(folder, 'gone.yml')}" does not point to an existing file`],
    });
  });

  it('reports the errors of all files', async () => {
    await write('a.yml', 'groups: [{name: ""}]');
    await write('b.yml', ruleGroup('good'));
    await write('c.yml', 'grps: []');
    const loaded = await load('*.yml');
    expect(loaded).toEqual({
      ok: false,
      errors: [
        `${join(folder, 'a.yml')}: 1:10: Groupname must not be empty`,
        `${join(folder, 'c.yml')}: 1:1: unknown field "grps", expected groups, namespace`,
      ],
    });
  });
});
