import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { countIf } from '@tocsin/common/collections';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { parseJson } from '@tocsin/common/json';
import { describeError } from '@tocsin/common/log/log';
import { filterEntries } from '@tocsin/common/records';
import { joinNonEmpty } from '@tocsin/common/text';
import type { TextMap } from '@tocsin/go/maps';
import { formatHostPort, type TcpAddress } from '@tocsin/http/server/listen-address';
import { resolveHost } from '@tocsin/http/server/listener';
import { NO_DATA } from '@tocsin/labels/alert';
import * as z from 'zod';
import { type RunCommand, UsageError } from '../command-line/command';
import { stripControlCharacters } from '../command-line/text-output';
import { toListenAddress } from '../options/addresses';
import { serve } from './serve';

/** The largest request body to accept. Real notifications are at most a few hundred KiB. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

export interface WebhookServer {
  /** `host:port`, with the actual port if 0 was requested. */
  readonly address: string;
  stop(): Promise<void>;
}

/** Runs `tocsin webhook-printer`, a test receiver that prints the webhooks that it gets. */
export const webhookPrinter: RunCommand = (flags, _args, console) =>
  serve(async (onStarted) => {
    const server = await startWebhookServer(flags.text('web.listen-address'), console.out);
    onStarted(server);
    console.out(`Printing webhooks sent to http://${server.address}/\n\n`);
  }, console);

/** Prints each webhook it receives. */
export async function startWebhookServer(address: string, print: (text: string) => void): Promise<WebhookServer> {
  const server = createServer((request, response) => void handleRequest(request, response, print));
  await listen(server, toListenAddress(address), address);
  const bound = server.address() as AddressInfo;
  return {
    address: formatHostPort(bound.address, bound.port),
    async stop() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function listen(server: ReturnType<typeof createServer>, address: TcpAddress, text: string) {
  try {
    server.listen(await resolveHost(address));
    await once(server, 'listening');
  } catch (error) {
    const isInUse = getErrorCode(error) === 'EADDRINUSE';
    const reason = isInUse ? 'the port is in use' : describeError(error);
    throw new UsageError(`cannot listen on ${text} for webhooks: ${reason}`);
  }
}

async function handleRequest(request: IncomingMessage, response: ServerResponse, print: (text: string) => void) {
  if (request.method === 'GET') return end(response, 200, 'OK\n');
  const text = await readBody(request);
  if (text === null) return end(response, 413, 'too large\n');
  const json = parseJson(text);
  const body = webhookBody.safeParse(json);
  if (!body.success) return end(response, 400, 'expected the JSON body of an Alertmanager webhook\n');
  const message = messageBody.safeParse(json);
  const time = new Date().toLocaleTimeString('en-GB');
  print(message.success ? formatMessage(message.data, time) : formatWebhook(body.data, time));
  end(response, 200, '');
}

async function readBody(request: IncomingMessage): Promise<string | null> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_BODY_BYTES) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

function end(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' }).end(text);
}

const labels = z.record(z.string(), z.string()).default({});

const alert = z.looseObject({
  status: z.string().default('firing'),
  labels,
  annotations: labels,
  acknowledgedBy: z.string().optional(),
  resolution: z.string().optional(),
});

const acknowledgement = z.looseObject({
  by: z.string(),
  note: z.string().default(''),
  unacknowledged: z.number().default(0),
});

/** The fields of a webhook body that get printed: Alertmanager's (version 4), and Tocsin's on-call additions. */
export const webhookBody = z.looseObject({
  receiver: z.string().default(''),
  status: z.string().default('firing'),
  notification_reason: z.string().default(''),
  why: z.string().default(''),
  acknowledgement: acknowledgement.optional(),
  groupLabels: labels,
  alerts: z.array(alert).default([]),
  truncatedAlerts: z.number().default(0),
});
export type WebhookBody = z.infer<typeof webhookBody>;

/** The `payload` with which the quick start's receivers send Tocsin's message. */
const messageBody = z.object({ receiver: z.string(), state: z.string(), title: z.string(), text: z.string() });

function formatMessage({ receiver, state, title, text }: z.infer<typeof messageBody>, time: string): string {
  const lines = [`${time}  [${state.toUpperCase()}]  to ${receiver}`, title, ...text.split('\n')];
  return `${stripControlCharacters(lines).join('\n  ')}\n\n`;
}

/** Formats a webhook as a heading followed by one line per alert. */
export function formatWebhook(received: WebhookBody, time: string): string {
  const body = stripControlCharacters(received);
  const isUnknown = body.notification_reason === 'no data';
  const alerts = body.alerts.map((one) =>
    isUnknown && one.status !== 'firing' && NO_DATA in one.annotations ? { ...one, status: 'unknown' } : one,
  );
  const counts = ['firing', 'unknown', 'resolved']
    .map((name) => `${countIf(alerts, ({ status }) => status === name)} ${name}`)
    .filter((text) => !text.startsWith('0 '));
  const state = isUnknown && body.status !== 'firing' ? 'unknown' : body.status;
  const facts = [time, `[${state.toUpperCase()}]`, counts.join(', '), `to ${body.receiver}`];
  const reason = reasonText(body);
  const more = body.truncatedAlerts > 0 ? [`  and ${body.truncatedAlerts} more`] : [];
  return [
    `${facts.join('  ')}${reason === '' ? '' : ` (${reason})`}`,
    ...(body.why === '' ? [] : [`  ${body.why}`]),
    `  group ${pairs(body.groupLabels) || '(all alerts of the route)'}`,
    ...alerts.map((one) => alertLine(one, body.groupLabels)),
    ...more,
    '',
    '',
  ].join('\n');
}

function reasonText({ notification_reason: reason, acknowledgement: made }: WebhookBody): string {
  if (made === undefined) return reason;
  const others = made.unacknowledged === 0 ? '' : `, but not ${made.unacknowledged} others`;
  return `acknowledged by ${made.by}${made.note === '' ? '' : `: ${made.note}`}${others}`;
}

function alertLine(
  { status, labels: own, annotations, acknowledgedBy: by, resolution }: WebhookBody['alerts'][number],
  group: object,
): string {
  const { alertname = '', ...others } = own;
  const otherLabels = filterEntries(others, (name) => !(name in group));
  const about = annotations['summary'] ?? annotations['message'] ?? annotations['description'];
  const taken = by === undefined ? '' : `(acknowledged by ${by})`;
  const note = annotations[NO_DATA] ?? resolution;
  const parts = [status.padEnd(8), alertname, pairs(otherLabels), taken, note ? `(${note})` : ''];
  return `  ${joinNonEmpty(parts, ' ')}${about === undefined ? '' : `: ${about}`}`;
}

function pairs(of: TextMap): string {
  return Object.entries(of)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ');
}
