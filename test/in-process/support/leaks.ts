import { needsNoInput, toEndpoint } from '../../support/openapi/endpoints';
import { notifierRoutes, type Route } from '../../support/routes';
import { type ClockedNotifier } from './clocked-notifier';

/** Every secret of these tests has this word in it. */
const CANARY = /canary/gi;

/** CANARY in hexadecimal, and in base64 at the three possible offsets, without the characters that depend on the text
 *  around it. */
const ENCODED: readonly string[] = ['43414e415259', 'Q0FOQVJZ', 'NBTkFSW', 'DQU5BUll'];

const MAX_LEAKS = 3;

/** Returns the text around each secret that it finds. */
export function leaks(where: string, text: string): string[] {
  const plain = [...text.matchAll(CANARY)].map(({ index }) => index);
  const encoded = ENCODED.map((part) => text.indexOf(part)).filter((at) => at >= 0);
  return [...plain, ...encoded]
    .slice(0, MAX_LEAKS)
    .map((at) => `${where}: …${text.slice(Math.max(0, at - 60), at + 40)}…`);
}

const EVENTS = '/api/tocsin/v1/events';

/**
 * Skipped paths: the web UI, which needs a build; API v1, which no longer exists; the login, which needs a provider;
 * links, which need a signature; and the evaluator's and shadow's.
 */
const UNAVAILABLE = /^\/$|^\/api\/v1\/|^\/login\b|^\/a\/|^\/api\/tocsin\/v1\/(?:rules|metrics|shadow)\b/;

function needsInput(route: Route): boolean {
  const endpoint = toEndpoint(route, 'notifier');
  return endpoint === null ? route.method !== 'GET' || route.path.includes(':') : !needsNoInput(endpoint);
}

/** All that can be read without knowing an ID. */
const readablePaths = (): readonly string[] =>
  notifierRoutes()
    .filter((route) => !needsInput(route) && !UNAVAILABLE.test(route.path))
    .map(({ path }) => path.replace(/\/$/, ''))
    .filter((path) => path !== EVENTS);

/** Returns the secrets in a notifier's API responses, including the responses about this alert. */
export async function apiLeaks(notifier: ClockedNotifier, alertname: string): Promise<string[]> {
  const posted = (body: unknown): RequestInit => ({
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  const look = async (path: string, init: RequestInit = {}): Promise<string[]> => {
    const response = await fetch(`${notifier.url}${path}`, init);
    const text = await (path === EVENTS ? firstEvents(response) : response.text());
    if (!response.ok || text === '') throw new Error(`${path} returned ${response.status} ${text}`);
    return leaks(path, `${JSON.stringify([...response.headers])}\n${text}`);
  };
  const found: string[] = [];
  for (const path of readablePaths()) {
    // These have no limit, and reject parameters that they don't know.
    const hasNoLimit = /\/report|\/timeline\/(?:feed|surroundings)/.test(path);
    found.push(...(await look(hasNoLimit ? path : `${path}?limit=1000`)));
  }
  found.push(...(await look(EVENTS)));
  found.push(...(await look('/api/tocsin/v1/explain', posted({ labels: { alertname } }))));
  found.push(...(await look('/api/tocsin/v1/simulate', posted({ alerts: [{ labels: { alertname } }] }))));
  return found;
}

/** Returns the events that the web UI receives when it connects. */
async function firstEvents({ body }: Response): Promise<string> {
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part;
    if (text.includes('event: ready')) break;
  }
  return text;
}

const TABLES = [
  'due-log-groups',
  'due-log-deliveries',
  'notification-log',
  'timeline',
  'silences',
  'rows:failed-requests',
];

/** Returns the lines of the stored state. */
export function stateLines(notifier: ClockedNotifier): string[] {
  const entries = TABLES.flatMap((table) => [...notifier.store.textTable(table).entries()]);
  return entries.flatMap(({ value }) => value.split('\n'));
}
