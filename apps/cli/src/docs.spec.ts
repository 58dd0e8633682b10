import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { REPEAT_ANNOTATIONS } from '@tocsin/api/silences';
import { NO_DATA } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { deadLinks, leadsNowhere, linksOf, targetOf } from '../../../docs/.vitepress/links';
import { SECTIONS } from '../../../docs/.vitepress/sections';
import { expandAliases, listFlags } from './command-line/command';
import { listEnvironmentVariables } from './command-line/flag';
import { COMMANDS } from './run';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const read = (path: string) => readFileSync(root + path, 'utf8');
const pages = (folder: string) =>
  readdirSync(root + folder)
    .filter((name) => name.endsWith('.md'))
    .map((name) => folder + name);

const USER_PAGES = ['docs/', 'docs/reference/', 'docs/reference/receivers/'].flatMap(pages);
const CONTRIBUTOR_PAGES = ['docs/contributing/', 'docs/contributing/adr/'].flatMap(pages);

const flags = COMMANDS.flatMap(listFlags);

const tableRows = (page: string) =>
  read(page)
    .split('\n')
    .filter((line) => line.startsWith('|'));

describe('docs/reference/cli.md', () => {
  const rows = tableRows('docs/reference/cli.md');
  const servers = COMMANDS.filter(({ name }) => ['notifier', 'evaluator', 'standalone'].includes(name));

  it.each(servers.flatMap(listFlags).filter(({ hasNoEffect }) => !hasNoEffect))(
    'lists the server flag --$name with its default',
    ({ name, default: byDefault, kind }) => {
      const entries = rows.flatMap((row) => row.split(', ')).filter((entry) => entry.includes(`--${name}\``));
      expect(entries).not.toEqual([]);
      if (byDefault === null || byDefault === '' || kind === 'switch') return;
      expect(entries.some((entry) => entry.includes(`(\`${byDefault}\`)`))).toBe(true);
    },
  );
});

describe('tables about configuration', () => {
  it.each(['cli', 'alertmanager-yml', 'receivers/common', 'templates', 'prometheus-yml', 'rules'])(
    'name only existing flags in docs/reference/%s.md',
    (page) => {
      const known = new Set(flags.map(({ name }) => name));
      for (const [, name = ''] of tableRows(`docs/reference/${page}.md`)
        .join('\n')
        .matchAll(/--([a-z][a-z0-9.-]*[a-z])/g))
        expect([...known], name).toContain(name);
    },
  );
});

describe('the pages for users', () => {
  const text = USER_PAGES.map(read).join('\n');
  const named = (pattern: RegExp) => [...new Set(Array.from(text.matchAll(pattern), ([, name = '']) => name))];

  it('use only existing flags and variables', () => {
    const ofOtherPrograms = [
      'alertmanager.url',
      'collector.filesystem.mount-points-exclude',
      'push.disable-consistency-check',
      'push.enable-utf8-names',
      'query.partial-response',
      'query.replica-label',
      'web.enable-remote-write-receiver',
    ];
    const known = [...flags.map(({ name }) => name), ...ofOtherPrograms];
    const variables = flags.flatMap(listEnvironmentVariables);
    expect(
      named(/--(?:no-)?([a-z]+\.[a-z0-9.-]*[a-z])(?![\w.-]*[*…])/g).filter((name) => !known.includes(name)),
    ).toEqual([]);
    expect(named(/(TOCSIN_[A-Z_]+)/g).filter((name) => !variables.includes(name))).toEqual([]);
  });

  it('use only existing commands, with the flags that these have', () => {
    const lines = named(/`tocsin ([a-z][^`]*)`/g);
    expect(lines.length).toBeGreaterThan(50);
    const wrong = lines.filter((line) => {
      const words = `${line.replace(/\s+/g, ' ')} `;
      const given = Array.from(words.matchAll(/ --(?:no-)?([\w.-]+)/g), ([, name]) => name);
      return !expandAliases(COMMANDS).some(
        (command) =>
          words.startsWith(`${command.name} `) &&
          given.every((name) => listFlags(command).some((flag) => flag.name === name)),
      );
    });
    expect(wrong).toEqual([]);
  });

  it('name only documented metrics', () => {
    const documented = read('docs/reference/metrics.md');
    // Names of two words are labels, keys and packages.
    const names = named(/`(?:rate\()?((?:alertmanager|prometheus|tocsin)_[a-z]+_[a-z_]+)/g);
    const metrics = names.filter((name) => name !== NO_DATA && !REPEAT_ANNOTATIONS.includes(name));
    expect(metrics.length).toBeGreaterThan(4);
    expect(metrics.filter((name) => !documented.includes(`\`${name}\``))).toEqual([]);
  });
});

interface AlertingRule {
  readonly alert: string;
  readonly annotations: Readonly<Record<string, string>>;
}

describe('examples/monitoring/rules.yml', () => {
  const { groups } = parse(read('examples/monitoring/rules.yml')) as { groups: { rules: AlertingRule[] }[] };
  const alerts = groups.flatMap(({ rules }) => rules);

  it('has the alerts of docs/reference/alerts.md, in the same order', () => {
    const [section = ''] = read('docs/reference/alerts.md').split('## Alerts about rules');
    const documented = section.matchAll(/^\| `(Tocsin\w+)`/gm);
    expect(alerts.map(({ alert }) => alert)).toEqual(Array.from(documented, ([, name]) => name));
  });

  it.each(alerts)('says what to do about $alert, and links to the documentation', ({ annotations }) => {
    const { summary, description, documentation = '' } = annotations;
    expect([summary, description]).toEqual([expect.any(String), expect.any(String)]);
    expect(leadsNowhere('README.md', documentation)).toBe(false);
  });

  it.each(alerts)('has a test in which $alert fires', ({ alert }) => {
    const tests = read('examples/monitoring/rules_test.yml');
    expect(tests).toMatch(new RegExp(`alertname="${alert}"|alertname: ${alert}\n *exp_alerts:\n`));
  });
});

describe('examples/rules/rules.yml', () => {
  it('has the rules of docs/alerting-rules.md', () => {
    const blocks = read('docs/alerting-rules.md').matchAll(/^```yaml\n(groups:.*?)^```/gms);
    const documented = Array.from(blocks, ([, text = '']) => parse(text) as { groups: unknown[] });
    expect(parse(read('examples/rules/rules.yml'))).toEqual({ groups: documented.flatMap(({ groups }) => groups) });
  });
});

describe('README.md', () => {
  const listLines = (text: string, language: string) =>
    Array.from(
      text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)\\n\`\`\`$`, 'gms')),
      ([, block = '']) => block,
    ).flatMap((block) => block.split('\n'));

  // `documented-commands.spec.ts` runs the `console` blocks of the guides.
  it('quotes only output that a guide shows with its command', () => {
    const quoted = listLines(read('README.md'), 'text');
    const tested = listLines(USER_PAGES.map(read).join('\n'), 'console');
    expect(quoted).not.toEqual([]);
    expect(quoted.filter((line) => !tested.includes(line))).toEqual([]);
  });
});

describe('the sidebar', () => {
  it('has every page, and no others', () => {
    const listed = SECTIONS.flatMap((section) => Object.keys(section.pages).map((name) => `docs/${name}.md`));
    const existing = ['docs/', 'docs/reference/', 'docs/contributing/'].flatMap(pages);
    const indexes = ['docs/reference/receivers/common.md', 'docs/contributing/adr/README.md'];
    expect(listed.toSorted()).toEqual([...existing, ...indexes].toSorted());
  });
});

describe('the list of decisions', () => {
  it('links to every ADR', () => {
    const index = 'docs/contributing/adr/README.md';
    const linked = linksOf(index).map((link) => targetOf(index, link)?.path);
    expect(pages('docs/contributing/adr/').filter((page) => page !== index && !linked.includes(page))).toEqual([]);
  });
});

describe.each([...pages(''), ...USER_PAGES, ...CONTRIBUTOR_PAGES])('%s', (page) => {
  it('links only to existing files and headings', () => {
    expect(deadLinks(page)).toEqual([]);
  });

  it('names only existing files', () => {
    const paths = read(page).matchAll(/`((?:apps|libs|scripts|examples|docs|test)\/[\w./-]*[\w/])`/g);
    for (const [, path = ''] of paths) if (!path.includes('chime')) expect(existsSync(root + path), path).toBe(true);
  });
});
