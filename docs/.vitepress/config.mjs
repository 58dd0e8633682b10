// The documentation as a website: `npm run docs`. Pages and files have the same paths as in the repository.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { deadLinks, slugify, targetOf } from './links';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Files that are no pages, but linked from pages. */
const linkedFiles = new Set();
const dead = [];

const searchOptions = {
  // `group_wait` is two words for it.
  combineWith: 'AND',
  // What users look for comes before how it is built.
  boostDocument: (id) => (/adr|architecture|mechanisms|CHANGELOG|CONTRIBUTING/.test(id) ? 0.2 : 1),
};

const icon = encodeURIComponent(readFileSync(`${root}apps/ui/src/app/bell.svg`, 'utf8'));

export default defineConfig({
  title: 'Tocsin',
  description: 'Evaluates Prometheus rules and sends notifications for their alerts',
  head: [['link', { rel: 'icon', href: `data:image/svg+xml,${icon}` }]],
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
    config: (markdown) =>
      markdown.core.ruler.push('tocsin', ({ tokens, env }) => {
        const inline = tokens.flatMap(({ children }) => children ?? []);
        resolveLinks(inline, env.relativePath);
        // Vue would evaluate Go templates.
        for (const token of inline) if (token.type === 'code_inline') token.attrSet('v-pre', '');
      }),
  },
  vite: { plugins: [{ name: 'vue-for-pages', enforce: 'pre', resolveId: resolveVue }] },
  themeConfig: {
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions } } },
  },
  transformPageData({ filePath }) {
    dead.push(...deadLinks(filePath).map((link) => `${filePath}: no such file or heading: ${link}`));
  },
  buildEnd({ outDir }) {
    if (dead.length > 0) throw new Error(dead.join('\n'));
    for (const path of linkedFiles) cpSync(root + path, join(outDir, path));
  },
});

/** The table at the end of the README: a group for each row. */
function sidebar() {
  const rows = readFileSync(`${root}README.md`, 'utf8').matchAll(/^\| (?!To )([^|]*) \| (.*\]\(.*) \|$/gm);
  return Array.from(rows, ([, purpose, links]) => ({
    text: capitalize(purpose),
    items: Array.from(links.matchAll(/\[([^\]]*)\]\(([^)]*)\)/g), ([, text, link]) => ({
      // Names of files stay as they are.
      text: text.endsWith('.yml') ? text : capitalize(text),
      link: urlOf(targetOf('README.md', link).path),
    })),
  }));
}

function capitalize(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function urlOf(path) {
  return `/${path.replace(/README\.md$/, '').replace(/\.md$/, '.html')}`;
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
