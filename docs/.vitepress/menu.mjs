// The sidebars of the website: one for users and one for contributors.
import { readFileSync } from 'node:fs';
import { urlOf } from './links';
import { SECTIONS } from './sections';

const RECEIVERS = 'reference/receivers/common';

/** Returns VitePress's `sidebar` setting, which maps the start of a path to its sidebar. */
export function menu() {
  const sections = SECTIONS.map(({ title, pages }) => ({ text: title, items: Object.entries(pages).map(toItem) }));
  const forContributors = sections.pop();
  forContributors.items.unshift({ text: 'Contributing', link: '/CONTRIBUTING.html' });
  return { '/docs/contributing/': [forContributors], '/CONTRIBUTING': [forContributors], '/': sections };
}

function toItem([page, text]) {
  const item = { text, link: urlOf(`docs/${page}.md`) };
  return page === RECEIVERS ? { ...item, collapsed: true, items: listIntegrations() } : item;
}

/** Returns an item for each integration in the overview table of the receivers' reference. */
function listIntegrations() {
  const overview = readFileSync(new URL(`../${RECEIVERS}.md`, import.meta.url), 'utf8');
  return Array.from(overview.matchAll(/\[([^[\]]*)\]\((\w+\.md)\) \| `\w+_configs`/g), ([, text, file]) => ({
    text,
    link: urlOf(`docs/reference/receivers/${file}`),
  }));
}
