import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { BASE } from '../support/openapi/endpoints';
import { evaluatorRoutes, notifierRoutes, type Route } from '../support/routes';

const page = readFileSync(fileURLToPath(new URL('../../docs/reference/api.md', import.meta.url)), 'utf8');
const permissions = page.slice(page.indexOf('## Permissions'), page.indexOf('### Host names'));
const [, notifier = '', evaluator = ''] = permissions.split(/^\| (?:Notifier|Evaluator) \|/m);

/** Endpoints such as `GET /api/v2/*`. */
const documented = (table: string) =>
  Array.from(
    table.matchAll(/`([A-Z]+ \/[^`]*)`/g),
    ([, endpoint = '']) => new RegExp(`^${endpoint.replaceAll('*', '.*').replace(/\b(?:ID|NAME)\b/g, ':\\w+')}$`),
  );

describe('docs/reference/api.md', () => {
  it.each<[string, Route[], string]>([
    ['notifier', notifierRoutes(), notifier],
    ['evaluator', evaluatorRoutes(), evaluator],
  ])('lists all endpoints of the %s', (_, routes, table) => {
    const patterns = documented(table);
    const endpoints = routes.map(({ method, path }) => `${method} ${path.replace(/(?<=.)\/$/, '')}`);
    expect(endpoints.length).toBeGreaterThan(15);
    // For Tocsin's own API, the section refers to the generated table.
    const others = endpoints.filter((endpoint) => !endpoint.includes(` ${BASE}/`));
    expect(others.filter((endpoint) => !patterns.some((pattern) => pattern.test(endpoint)))).toEqual([]);
    const unknown = patterns.filter((pattern) => !endpoints.some((endpoint) => pattern.test(endpoint)));
    expect(unknown).toEqual([]);
  });
});
