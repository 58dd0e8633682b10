// Keeps the addresses of version 0.3's documentation working. Its alerts and help texts link to them.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { urlOf } from './links';

/** New links by old address, both relative to `docs/`. An entry for a heading takes precedence over its page's. */
export const MOVED: Readonly<Record<string, string>> = {
  'alertmanager-yml': 'reference/alertmanager-yml.md',
  api: 'reference/api.md',
  architecture: 'contributing/architecture.md',
  compared: 'comparison.md',
  configuration: 'running.md',
  differences: 'reference/compatibility.md',
  explaining: 'explain.md',
  'first-escalation': 'on-call.md',
  flags: 'reference/cli.md',
  glossary: 'how-it-works.md',
  mechanisms: 'contributing/internals.md',
  messages: 'templates.md',
  metrics: 'reference/metrics.md',
  oncall: 'reference/oncall-yml.md',
  operations: 'running.md',
  phones: 'paging.md',
  'prometheus-yml': 'reference/prometheus-yml.md',
  promql: 'reference/promql.md',
  'redis-keys': 'contributing/internals.md',
  rules: 'reference/rules.md',
  'rules-to-copy': 'alerting-rules.md',
  scaling: 'remote-write.md',
  storage: 'metrics-storage.md',
  'testing-routes': 'testing.md',
  'testing-rules': 'testing.md',
  ui: 'web-ui.md',
  // The alerts of version 0.3 link to these headings.
  'explaining#the-timeline': 'explain.md#read-the-timeline',
  'oncall#who-is-called': 'reference/oncall-yml.md#escalation-details',
  'operations#a-cluster': 'high-availability.md',
  'operations#damaged-state': 'backup.md#recover-from-corrupt-state',
  'operations#failed-notifications': 'receivers.md#handle-failed-notifications',
  'operations#failures': 'reference/failures.md',
  'operations#one-configuration-for-all-notifiers': 'reference/failures.md#configuration-in-a-cluster',
  'operations#redis-outages': 'high-availability.md#redis-outages',
  'operations#test-receivers-and-templates': 'receivers.md#send-a-test-notification',
  'storage#limits': 'metrics-storage.md#limit-cardinality',
  'storage#when-something-fails': 'reference/metrics-store.md#when-something-fails',
};

/** New paths by old path, for directories whose pages kept their names. */
const MOVED_DIRECTORIES = { receivers: 'reference/receivers', adr: 'contributing/adr' };

/** Writes a page that forwards the browser at each old address of the built website. */
export function writeRedirects(outDir: string): void {
  const moved = { ...MOVED };
  for (const [from, to] of Object.entries(MOVED_DIRECTORIES)) {
    for (const file of readdirSync(new URL(`../${to}`, import.meta.url))) {
      moved[`${from}/${file.replace('README', 'index').replace(/\.md$/, '')}`] = `${to}/${file}`;
    }
  }
  for (const page of Object.keys(moved).filter((address) => !address.includes('#'))) {
    const directory = posix.dirname(`docs/${page}`);
    mkdirSync(`${outDir}/${directory}`, { recursive: true });
    writeFileSync(`${outDir}/docs/${page}.html`, renderRedirect(page, moved));
  }
}

function renderRedirect(page: string, moved: Readonly<Record<string, string>>): string {
  // Relative URLs also work if the website is published below a path.
  const toRoot = '../'.repeat(page.split('/').length).slice(0, -1);
  const urlsByAnchor: Record<string, string> = {};
  for (const [address, link] of Object.entries(moved)) {
    const [from, oldAnchor] = address.split('#');
    const [file, anchor] = link.split('#');
    if (from === page) urlsByAnchor[oldAnchor ?? ''] = toRoot + urlOf(`docs/${file}`) + (anchor ? `#${anchor}` : '');
  }
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>This page has moved</title>
<link rel="canonical" href="${urlsByAnchor['']}">
<script>
  const urls = ${JSON.stringify(urlsByAnchor)};
  location.replace(urls[location.hash.slice(1)] ?? urls[''] + location.hash);
</script>
<noscript><meta http-equiv="refresh" content="0; url=${urlsByAnchor['']}"></noscript>
<p>This page has <a href="${urlsByAnchor['']}">moved</a>.</p>
</html>
`;
}
