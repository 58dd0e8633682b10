/**
 * A datasource in its own process. Each query says how many series it returns. Alerts and samples are accepted and counted.
 * Answers are prepared in advance, because the stub shares the machine with the measured server.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { getPort } from '../support/get-port';
import { type StubCommand, type StubCounts } from './stub-process';
import { answerQuery, isQuery, readParameters } from './stub-responses';

const NO_CONTENT = 204;

const createCounts = (): StubCounts => ({ evaluations: 0, alerts: 0, writes: 0, delaysMs: [], longestGapMs: 0 });

let counts = createCounts();
const evaluatedAtMsByRule = new Map<string, number>();

/** Null unless the datasource is paused. */
let pause: PromiseWithResolvers<void> | null = null;

function recordGaps(rules: Iterable<string>, nowMs: number): void {
  for (const rule of rules) {
    counts.longestGapMs = Math.max(counts.longestGapMs, nowMs - (evaluatedAtMsByRule.get(rule) ?? nowMs));
  }
}

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { url = '' } = request;
  const parameters = await readParameters(request);
  if (!isQuery(request)) {
    if (url.includes('/alerts')) counts.alerts++;
    else if (request.method === 'POST') counts.writes++;
    response.writeHead(url.includes('/alerts') ? 200 : NO_CONTENT).end();
    return;
  }
  await pause?.promise;
  // A query that the evaluator has given up on doesn't count as an evaluation.
  if (response.destroyed) return;
  const { answer, rules } = answerQuery(parameters.get('query') ?? '');
  // An evaluator also sends queries that are not evaluations of a rule.
  if (rules.length > 0) {
    counts.evaluations += rules.length;
    const nowMs = performance.now();
    recordGaps(rules, nowMs);
    for (const rule of rules) evaluatedAtMsByRule.set(rule, nowMs);
    const time = parameters.get('time') ?? '';
    const evaluationTimeMs = /^[\d.]+$/.test(time) ? Number(time) * 1000 : Date.parse(time);
    counts.delaysMs.push(Date.now() - evaluationTimeMs);
  }
  response.writeHead(200, { 'content-type': 'application/json', 'content-length': answer.length }).end(answer);
}

const server = createServer((request, response) => {
  // An overloaded evaluator aborts requests, and so does one that is stopped.
  respond(request, response).catch(() => response.destroy());
});
server.keepAliveTimeout = 120_000;
server.listen(0, '127.0.0.1', () => process.send?.({ port: getPort(server.address()) }));

process.on('message', (command: StubCommand) => {
  if (command === 'pause') pause = Promise.withResolvers();
  if (command === 'resume') {
    pause?.resolve();
    pause = null;
  }
  recordGaps(evaluatedAtMsByRule.keys(), performance.now());
  process.send?.(counts);
  counts = createCounts();
});
process.on('disconnect', () => process.exit());
