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
  // A near match must not outrank an exact one: "severity" is one letter away from "security".
  weights: { fuzzy: 0.05, prefix: 0.4 },
  boost: { title: 4, text: 2, titles: 1 },
  // Guides come before the reference, and the top of a page before its sections.
  boostDocument: (id, term, { titles }) => (id.includes('/reference/') ? 0.5 : 1) * (titles.length === 0 ? 2 : 1),
};

/** Returns the HTML that the search indexes for a page. Only the documentation for users is indexed. */
export function renderForSearch(source, env, markdown) {
  const isForUsers = env.relativePath.startsWith('docs/') && !env.relativePath.startsWith('docs/contributing/');
  return isForUsers ? markdown.render(source, env) : '';
}

/** Search terms, each with the page that must be its first result. */
const EXPECTED = {
  group_by: 'routing',
  'business hours': 'routing',
  'escalation policy': 'on-call',
  'push notification': 'paging',
  'phone call': 'paging',
  'swap shift': 'shifts',
  vacation: 'shifts',
  'moving from Opsgenie': 'migrating-on-call',
  'maintenance window': 'silences',
  'silences as code': 'silences',
  flapping: 'reducing-noise',
  'no data': 'missing-data',
  backoff: 'receivers',
  'uptime check': 'alerting-rules',
  deduplication: 'high-availability',
  'split brain': 'high-availability',
  'readiness probe': 'kubernetes',
  systemd: 'running',
  backup: 'backup',
  'resource requirements': 'sizing',
  cardinality: 'collecting-metrics',
  'many teams': 'teams',
  "dead man's switch": 'monitoring',
  SSO: 'single-sign-on',
  RBAC: 'access-control',
  'backtest a change': 'testing',
  'on-call reports': 'reports',
  'dry run': 'shadow-mode',
  'high availability': 'high-availability',
  troubleshooting: 'troubleshooting',
  faq: 'troubleshooting',
  terraform: 'silence-api',
  ansible: 'silence-api',
  api: 'reference/api',
  smtp: 'reference/receivers/email',
  'verify webhook signature': 'webhooks',
  MCP: 'mcp',
  'health checks': 'reference/health-checks',
  heartbeat: 'monitoring',
  'first alert': 'first-alert',
  ingress: 'kubernetes',
  'getting started': 'quick-start',
  migrate: 'migrating',
  'alert fatigue': 'reducing-noise',
  'disaster recovery': 'backup',
  'capacity planning': 'sizing',
  rollback: 'upgrading',
  sharding: 'sizing',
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
