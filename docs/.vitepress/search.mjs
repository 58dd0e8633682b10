// The search of the website, and a check that it finds what people look for.
import { readdirSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';

/** VitePress sends the text of functions to the browser, so they cannot use anything else in this file. */
export const searchOptions = {
  // `group_wait` is two words for it.
  combineWith: 'AND',
  prefix: true,
  fuzzy: 0.2,
  boost: { title: 4, text: 2, titles: 1 },
  // The top of a page comes before its sections, and what users look for before how it is built.
  boostDocument: (id, term, { titles }) =>
    (/adr|architecture|mechanisms|CHANGELOG|CONTRIBUTING/.test(id) ? 0.2 : 1) * (titles.length === 0 ? 2 : 1),
};

/** The page of the first result. */
const EXPECTED = {
  'high availability': 'high-availability',
  troubleshooting: 'troubleshooting',
  faq: 'troubleshooting',
  terraform: 'api',
  ansible: 'api',
  api: 'api',
  smtp: 'receivers/email',
  'send email': 'receivers/email',
  heartbeat: 'rules-to-copy',
  'dead man': 'rules-to-copy',
  'first alert': 'first-alert',
  ingress: 'kubernetes',
  'getting started': 'quick-start',
  migrate: 'migrating',
};

/** A sentence for each term that leads to another page in the built website. */
export async function missedSearches(outDir) {
  const folder = `${outDir}/assets/chunks/`;
  const file = readdirSync(folder).find((name) => name.startsWith('@localSearchIndex'));
  const { default: json } = await import(pathToFileURL(folder + file).href);
  const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], searchOptions });
  return Object.entries(EXPECTED).flatMap(([term, page]) => {
    const found = index.search(term)[0]?.id ?? 'nothing';
    return found.includes(`/docs/${page}.html`) ? [] : `the search for "${term}" finds ${found}, not docs/${page}.md`;
  });
}
