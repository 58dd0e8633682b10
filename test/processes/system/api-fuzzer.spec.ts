import { freePort } from '@tocsin/common/testing/free-port';
import { isThorough } from '@tocsin/common/testing/random-runs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listApiRoutes } from '../../support/fuzz/api-routes';
import { DISTANCES_MS, type FuzzedRequest, RequestBuilder } from '../../support/fuzz/request-builder';
import { SeenValues } from '../../support/fuzz/seen-values';
import { watchEventLoop } from '../../support/fuzz/watch-event-loop';
import { RunningProcess } from '../../support/process';
import { seededRandom } from '../../support/random';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const START_LIMIT_MS = 240_000;
const MAX_BLOCKED_SECONDS = 1;

/** How many random requests each route gets. */
const ROUNDS = isThorough() ? 100 : 15;

/** How many more it gets if it has rejected all of those. A route that never accepts a request is hardly tested. */
const MAX_FURTHER_REQUESTS = 2_000;

/** The demo is no shadow, and has only one failed notification to retry or dismiss. */
const MAY_REJECT_ALL = ['getShadowReport', 'retryNotification', 'dismissNotification'];

const routes = listApiRoutes();
const seen = new SeenValues();
const problems: string[] = [];
const succeeded = new Set(routes.filter(({ operation }) => MAY_REJECT_ALL.includes(operation.operationId)));
const urls = { notifier: '', evaluator: '' };
let demo: RunningProcess;
let lastRequest = '';

beforeAll(async () => {
  const evaluatorAddress = `127.0.0.1:${await freePort()}`;
  urls.evaluator = `http://${evaluatorAddress}`;
  const args = ['demo', '--web.listen-address=127.0.0.1:0', `--evaluator.web.listen-address=${evaluatorAddress}`];
  // In UTC, `location: Local` would take the same paths as no location.
  demo = await RunningProcess.spawn({ command: PROGRAM, args, env: { TZ: 'Europe/Berlin' } });
  await waitFor(
    () => `the demo; it printed:\n${demo.output}`,
    () => demo.output.includes('Ctrl-C'),
    { limitMs: START_LIMIT_MS },
  );
  urls.notifier = /open (\S+)/.exec(demo.output)![1]!;
}, START_LIMIT_MS);
afterAll(() => demo.kill());

/** Sends a request, notes what is wrong with the response, and collects its values. Returns the parsed body. */
async function send({ route, target, body }: FuzzedRequest): Promise<unknown> {
  const json = body === undefined ? null : JSON.stringify(body);
  lastRequest = `${route.method} ${target} ${json ?? ''}`;
  const url = route.operation.servers === undefined ? urls.notifier : urls.evaluator;
  const headers = json === null ? {} : { 'content-type': 'application/json' };
  const response = await fetch(url + target, { method: route.method, headers, body: json });
  const { status } = response;
  const [type = ''] = (response.headers.get('content-type') ?? '').split(';');
  if (response.ok) succeeded.add(route);
  if (type === 'text/event-stream') return response.body?.cancel();

  const text = await response.text();
  const parsed: unknown = type === 'application/json' ? JSON.parse(text) : text;
  // Alertmanager's API rejects invalid input with bodies that its own description doesn't allow.
  const isAsAlertmanager = route.path.startsWith('/api/v2/') && status === 400;
  const violation = isAsAlertmanager ? null : route.findViolation(status, type, parsed);
  const problem = status >= 500 ? `status ${status}` : violation;
  if (problem !== null) problems.push(`${lastRequest}: ${problem}: ${text.slice(0, 200)}`);
  if (response.ok && type === 'application/json') seen.collect(parsed, route.path);
  return parsed;
}

/** Asks about the future of each alert. Random requests would rarely name both a suppressed alert and a later time. */
async function explainEachAlert(): Promise<void> {
  const findRoute = (name: string) => routes.find((route) => route.name === name)!;
  const list = findRoute('GET /api/v2/alerts');
  const explain = findRoute('POST /api/tocsin/v1/explain');
  for (const { labels } of (await send({ route: list, target: list.path })) as { labels: object }[]) {
    for (const distanceMs of DISTANCES_MS) {
      await send({ route: explain, target: explain.path, body: { labels, at: new Date(Date.now() + distanceMs) } });
    }
  }
}

async function fuzz(): Promise<void> {
  const builder = new RequestBuilder(seen, seededRandom('API fuzzer'));
  for (const route of routes) if (route.method === 'GET') await send(builder.build(route, true));
  await explainEachAlert();
  for (let round = 0; round < ROUNDS; round++) for (const route of routes) await send(builder.build(route));
  for (const route of routes) {
    for (let sent = 0; sent < MAX_FURTHER_REQUESTS && !succeeded.has(route); sent++) await send(builder.build(route));
  }
}

describe('the API of the demo', () => {
  it('responds to meaningful and extreme values as described, without a server error or a blocked event loop', async () => {
    const done = new AbortController();
    const watched = watchEventLoop(urls.notifier, demo.pid, MAX_BLOCKED_SECONDS, done.signal);
    await Promise.all([watched, fuzz().finally(() => done.abort())]).catch((error: unknown) => {
      problems.push(`${lastRequest}: ${String(error)}`);
    });
    expect(problems, demo.tail()).toEqual([]);
    expect(routes.filter((route) => !succeeded.has(route)).map(({ name }) => name)).toEqual([]);
  }, 600_000);
});
