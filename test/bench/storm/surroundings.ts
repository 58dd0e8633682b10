/**
 * What surrounds the servers in a storm: the receivers, the datasource, and the sender of the bystanders.
 *
 * This is a process of its own, so that generating the flood can't delay a bystander. It keeps only the beginning of each
 * notification, and responds to queries with prepared buffers.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { SMTPServer } from 'smtp-server';
import { anAlert } from '../../support/alerts';
import { getPort } from '../../support/get-port';
import { sleep } from '../../support/wait-for';
import { answerQuery, isQuery, readParameters } from '../stub-responses';
import { BYSTANDER_QUERY, BYSTANDER_WAIT_MS, LEAN_QUERY, type Ports, SLOW_RESPONSE_MS } from './storm-config';

export type Command =
  /** Sends a first bystander. Without `urls`, the bystanders are series that a rule finds. */
  | { kind: 'prepare'; urls: readonly string[]; series: number; bystanderNames: readonly string[] }
  /** `start` and `stop` the stream of bystanders. After `start`, the flood's rule finds its series. */
  | { kind: 'start' | 'stop' | 'read' };

/** The reply to every command. */
export interface Observations {
  /** How many requests and emails the flood has caused. */
  readonly notifications: number;
  /** Each bystander's delay beyond `group_wait`, in the order of sending. Null if it hasn't been delivered. */
  readonly delaysMs: readonly (number | null)[];
}

const BYSTANDER_EVERY_MS = 500;
const RETRY_MS = 500;
const RESEND_MS = 5_000;
const KEPT_BODY_BYTES = 4_096;
/** Alertmanager opens a connection for each group at the same time. */
const BACKLOG = 32_768;

const bystanders: { createdAtMs: number; delayMs: number | null }[] = [];
let notifications = 0;
let notifierUrls: readonly string[] = [];
let bystanderNames: readonly string[] = [];
let leanResponse = '';
let floodResponses: Buffer[] = [];
let hasStarted = false;
let timer: NodeJS.Timeout | undefined;

const toLabels = (id: number) => ({
  alertname: bystanderNames[id % bystanderNames.length]!,
  instance: `bystander-${id}`,
  severity: 'critical',
  team: 'db',
});

/** Creates a bystander, and repeats it until it is delivered. Each attempt goes to the next notifier. */
async function sendBystander(): Promise<void> {
  const bystander = { createdAtMs: performance.now(), delayMs: null };
  const id = bystanders.push(bystander) - 1;
  if (notifierUrls.length === 0) return;
  const body = JSON.stringify([anAlert(toLabels(id))]);
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
  for (let attempt = id; bystander.delayMs === null; attempt++) {
    const url = `${notifierUrls[attempt % notifierUrls.length]}/api/v2/alerts`;
    const response = await fetch(url, request).catch(() => null);
    await response?.body?.cancel();
    await sleep(response?.ok ? RESEND_MS : RETRY_MS);
  }
}

async function receiveNotification(request: IncomingMessage, response: ServerResponse): Promise<void> {
  let beginning = '';
  for await (const chunk of request as AsyncIterable<Buffer>) {
    if (beginning.length < KEPT_BODY_BYTES) beginning += chunk.toString('latin1', 0, KEPT_BODY_BYTES);
  }
  const bystander = bystanders[Number(/"bystander-(\d+)"/.exec(beginning)?.[1])];
  if (bystander) bystander.delayMs ??= performance.now() - bystander.createdAtMs - BYSTANDER_WAIT_MS;
  else notifications++;
  if (request.url === '/hang') return;
  if (request.url === '/slow') await sleep(SLOW_RESPONSE_MS);
  response.end('ok');
}

async function serveDatasource(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const query = (await readParameters(request)).get('query') ?? '';
  if (!isQuery(request)) return void response.writeHead(204).end();
  response.setHeader('content-type', 'application/json');
  // The two responses take turns, so that the values change with every evaluation.
  if (hasStarted && query.startsWith('series_')) return void response.end(floodResponses.reverse()[0]);
  if (hasStarted && query === LEAN_QUERY) return void response.end(leanResponse);
  const found = query === BYSTANDER_QUERY ? bystanders : [];
  response.end(toVectorResponse(found.map((_, id) => toLabels(id))));
}

function toVectorResponse(series: readonly object[]): string {
  const result = series.map((metric) => ({ metric, value: [Date.now() / 1000, '1'] }));
  return JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
}

async function listen(respond: typeof serveDatasource): Promise<number> {
  const server: Server = createServer({ keepAliveTimeout: 120_000 }, (request, response) => {
    // A server that is killed aborts its requests.
    respond(request, response).catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1', BACKLOG), 'listening');
  return getPort(server.address());
}

async function listenForEmail(): Promise<number> {
  const smtp = new SMTPServer({
    disabledCommands: ['AUTH', 'STARTTLS'],
    disableReverseLookup: true,
    onData(stream, _session, accept) {
      stream.resume().once('end', () => {
        notifications++;
        accept();
      });
    },
  });
  smtp.on('error', () => undefined);
  await once(smtp.listen(0, '127.0.0.1'), 'listening');
  return getPort(smtp.server.address());
}

process.on('message', (command: Command) => {
  if (command.kind === 'prepare') {
    notifierUrls = command.urls;
    bystanderNames = command.bystanderNames;
    floodResponses = [1, 2].map(() => answerQuery(`series_${command.series}`).answer);
    leanResponse = toVectorResponse(Array.from({ length: command.series }, (_, at) => ({ pod: `pod-${at}` })));
    void sendBystander();
  }
  if (command.kind === 'start') {
    hasStarted = true;
    timer = setInterval(() => void sendBystander(), BYSTANDER_EVERY_MS);
  }
  if (command.kind === 'stop') clearInterval(timer);
  process.send?.({ notifications, delaysMs: bystanders.map(({ delayMs }) => delayMs) } satisfies Observations);
});
process.on('disconnect', () => process.exit());

process.send?.({
  flood: await listen(receiveNotification),
  bystanders: await listen(receiveNotification),
  datasource: await listen(serveDatasource),
  smtp: await listenForEmail(),
} satisfies Ports);
