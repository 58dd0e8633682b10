// The documentation as a website: `npm run docs`. Pages and files have the same paths as in the repository.
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { deadLinks, slugify, targetOf, urlOf } from './links';
import { menu } from './menu.mjs';
import { missedSearches, renderForSearch, searchOptions } from './search.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The new URL of each page in docs/ that has been removed. Alerts and examples of earlier releases link to them. */
const REDIRECTS = {
  'metrics-storage.html': 'collecting-metrics.html#set-retention-and-limit-cardinality',
  'pushing.html': 'collecting-metrics.html#push-from-cron-jobs-and-scripts',
  'remote-write.html': 'collecting-metrics.html#receive-remote-write',
  'scraping.html': 'collecting-metrics.html#scrape-exporters',
};

/** Files that are no pages, but linked from pages. */
const linkedFiles = new Set();
const dead = [];

const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
const repository = repositoryUrl();
const logo = `data:image/svg+xml,${encodeURIComponent(readFileSync(`${root}apps/ui/src/app/logo.svg`, 'utf8'))}`;

export default defineConfig({
  title: 'Tocsin',
  description: 'An Alertmanager that remembers, explains, and escalates',
  head: [
    ['link', { rel: 'icon', href: logo }],
    ['style', {}, readFileSync(`${root}docs/.vitepress/settings.css`, 'utf8')],
  ],
  srcDir: '..',
  srcExclude: ['**/testdata/**', 'packaging/**', 'data/**', 'packages/**'],
  rewrites: (page) => page.replace(/README\.md$/, 'index.md'),
  // `deadLinks` also checks headings and files that are no pages.
  ignoreDeadLinks: true,
  markdown: {
    html: false,
    linkify: false,
    anchor: { slugify },
    languageAlias: { alloy: 'hcl' },
    config: (markdown) => {
      markdown.renderer.rules.table_open = openTable;
      markdown.core.ruler.push('tocsin', ({ tokens, env }) => {
        // On the start page, `hero` replaces the title and the first paragraph of the README.
        if (env.relativePath === 'index.md' && tokens[1]?.content.startsWith('<h1>')) tokens.splice(0, 6);
        const inline = tokens.flatMap(({ children }) => children ?? []);
        resolveLinks(inline, env.relativePath);
        // Vue would evaluate Go templates.
        for (const token of inline) if (token.type === 'code_inline') token.attrSet('v-pre', '');
      });
    },
  },
  vite: { plugins: [{ name: 'vue-for-pages', enforce: 'pre', resolveId: resolveVue }] },
  themeConfig: {
    logo,
    nav: [
      { text: 'Documentation', link: '/docs/', activeMatch: '^/docs/$' },
      { text: 'Receivers', link: '/docs/reference/receivers/common.html' },
      { text: 'API', link: '/docs/reference/api.html' },
      { text: `Version ${version}`, link: '/CHANGELOG.html' },
      ...(repository === null ? [] : [{ text: 'Repository', link: repository }]),
    ],
    sidebar: menu(),
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions }, _render: renderForSearch } },
  },
  transformPageData({ filePath, frontmatter }) {
    if (filePath === 'README.md') Object.assign(frontmatter, { layout: 'home', hero: hero() });
    // Their tables need the room.
    if (filePath.startsWith('docs/reference/receivers/')) frontmatter.aside = false;
    dead.push(...deadLinks(filePath).map((link) => `${filePath}: no such file or heading: ${link}`));
  },
  async buildEnd({ outDir }) {
    for (const path of linkedFiles) cpSync(root + path, join(outDir, path));
    for (const [page, url] of Object.entries(REDIRECTS)) {
      writeFileSync(join(outDir, 'docs', page), `<!doctype html><meta http-equiv="refresh" content="0; url=${url}">`);
    }
    const problems = [...dead, ...(await missedSearches(outDir))];
    if (problems.length > 0) throw new Error(problems.join('\n'));
  },
});

/** The top of the start page, from the first paragraph of the README. */
function hero() {
  const [, text, rest] = /^\*\*(.*?)\*\*(.*?)\n\n/ms.exec(readFileSync(`${root}README.md`, 'utf8'));
  const actions = [
    { text: 'Connect Prometheus', link: '/docs/prometheus.html' },
    { text: 'Your first alert', link: '/docs/first-alert.html', theme: 'alt' },
    { text: 'Migrate from Alertmanager', link: '/docs/migrating.html', theme: 'alt' },
    { text: 'Documentation', link: '/docs/', theme: 'alt' },
  ];
  return { name: 'Tocsin', text, tagline: rest.trim().replaceAll('`', '').replaceAll('\n', ' '), actions };
}

/** That of the release workflow, otherwise where the checkout was cloned from. Null: that has no website. */
function repositoryUrl() {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (server && name) return `${server}/${name}`;
  const { stdout } = spawnSync('git', ['remote', 'get-url', 'origin'], { cwd: root, encoding: 'utf8' });
  // Without the user and password that the URL may have.
  const [, host, path] = /^(?:https:\/\/(?:[^@/]*@)?|git@)([^/:]+)[/:](.*?)(?:\.git)?$/.exec(stdout?.trim()) ?? [];
  return host === undefined ? null : `https://${host}/${path}`;
}

/** Tables of settings get a class for settings.css. */
function openTable(tokens, at) {
  const header = tokens.slice(at, at + 15).map(({ content }) => content);
  return `<table tabindex="0"${header.join('') === 'SettingTypeDefaultMeaning' ? ' class="settings"' : ''}>\n`;
}

function resolveLinks(tokens, page) {
  for (const token of tokens) {
    const link = token.type === 'link_open' ? token.attrGet('href') : '#';
    const target = link.startsWith('#') ? null : targetOf(page, link);
    if (target === null) continue;
    if (target.path.endsWith('.md')) {
      token.attrSet('href', urlOf(target.path) + (target.anchor === '' ? '' : `#${target.anchor}`));
    } else {
      linkedFiles.add(target.path);
      // Otherwise the website would look for a page of that name.
      token.attrSet('target', '_self');
    }
  }
}

/** Node.js loads Vue from docs/ when it renders the pages. Vite would look for it next to each page. */
function resolveVue(id, importer, { ssr }) {
  return ssr && /^vue(\/|$)/.test(id) ? { id, external: true } : null;
}
