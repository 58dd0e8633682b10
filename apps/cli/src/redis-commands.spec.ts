import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { listAclRules, CLUSTER_RULES, RESTORE_RULES } from '@tocsin/state/redis/needed-commands';
import { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';

// These tests read the code of every project, so they are in the one that depends on the others.
const root = fileURLToPath(new URL('../../..', import.meta.url));

/** BullMQ's Lua commands for the features that Tocsin uses. */
const BULLMQ_SCRIPTS =
  /^(addStandardJob|extendLocks|moveStalledJobsToWait|moveToActive|moveToDelayed|moveToFinished|removeJob)-\d+\.js$/;

function filesIn(folder: string, isWanted: (name: string) => boolean): string[] {
  return readdirSync(join(root, folder), { recursive: true })
    .map(String)
    .filter(isWanted)
    .map((name) => readFileSync(join(root, folder, name), 'utf8'));
}

/** Tocsin can do without these. A Lua command must use `pcall` for them, which returns the error. */
const OPTIONAL = ['info', 'config'];

const sources = ['apps', 'libs'];
const scripts = [
  ...sources.flatMap((folder) => filesIn(folder, (name) => name.endsWith('.lua'))),
  ...filesIn('node_modules/bullmq/dist/esm/scripts', (name) => BULLMQ_SCRIPTS.test(name)),
];
const inScripts = new Set(
  scripts.flatMap((text) =>
    [...text.matchAll(/\b(rcall|redis\.p?call)\(\s*['"](\w+)['"]/g)].flatMap(([, call, name = '']) =>
      call === 'redis.pcall' && OPTIONAL.includes(name.toLowerCase()) ? [] : [name.toLowerCase()],
    ),
  ),
);

const code = sources
  .flatMap((folder) => filesIn(folder, (name) => name.endsWith('.ts') && !/spec|testing/.test(name)))
  .join('\n');
const called = Array.from(
  code.matchAll(/\b(?:redis|commands|pipeline)\s*\.([a-z]+)(?:Buffer)?\(/g),
  ([, name = '']) => name,
);
/** Commands that are methods of the client. `exec` sends a pipeline. */
const inCode = new Set(
  new Redis({ lazyConnect: true })
    .getBuiltinCommands()
    .filter((name) => called.includes(name) && name !== 'exec' && !OPTIONAL.includes(name)),
);
const needed = [...listAclRules('tocsin'), ...RESTORE_RULES].flatMap((rule) =>
  rule.startsWith('+') ? [rule.slice(1)] : [],
);

describe('listAclRules', () => {
  it('allow every command in a Lua command', () => {
    expect(inScripts.size).toBeGreaterThan(40);
    expect([...inScripts].filter((name) => !needed.includes(name))).toEqual([]);
  });

  it('allow every command that is called in TypeScript', () => {
    expect(inCode.size).toBeGreaterThan(20);
    expect([...inCode].filter((name) => !needed.includes(name))).toEqual([]);
  });

  it('allow no command that is not used', () => {
    const sentByClient = ['eval', 'evalsha', 'bzpopmin'];
    const used = [...inScripts, ...inCode, ...sentByClient];
    expect(needed.filter((name) => !used.includes(name))).toEqual([]);
  });

  it('are in the documentation', () => {
    const page = readFileSync(join(root, 'docs/reference/redis.md'), 'utf8');
    const quoted = listAclRules('tocsin').map((rule) => (rule.startsWith('+') ? rule : `'${rule}'`));
    expect(page).toContain(`\nredis-cli ACL SETUSER tocsin on '>PASSWORD' ${quoted.join(' ')}\n`);
    expect(page).toContain(`\`${CLUSTER_RULES.join(' ')}\``);
    expect(page).toContain(`\`${RESTORE_RULES.join(' ')}\``);
  });

  it('take a prefix literally', () => {
    expect(listAclRules('a*[b]').slice(0, 2)).toEqual(['~{a\\*\\[b\\]}:*', '&{a\\*\\[b\\]}:*']);
  });
});
