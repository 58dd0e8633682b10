import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { reasonOf } from '@tocsin/common/log/log';
import { hostPort, parseListenAddress, type TcpAddress } from '@tocsin/http/server/listen-address';
import { resolveHost } from '@tocsin/http/server/listener.client';
import { type RunCommand, UsageError } from '../command-line/command';
import { parseJson } from '../command-line/read-input';
import { serve } from './serve';
import { webhookBody, webhookText } from './webhook-text';

/** Notifications have a few hundred KiB at most. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

export interface WebhookServer {
  /** `host:port`, with the actual port if 0 was requested. */
  readonly address: string;
  stop(): Promise<void>;
}

export const webhookPrinter: RunCommand = (flags, _args, console) =>
  serve(async (onStarted) => {
    const server = await startWebhookServer(flags.text('web.listen-address'), console.out);
    onStarted(server);
    console.out(`Printing webhooks sent to http://${server.address}/\n\n`);
  }, console);

/** Prints each webhook it receives. */
export async function startWebhookServer(address: string, print: (text: string) => void): Promise<WebhookServer> {
  const parsed = parseListenAddress(address);
  if (!parsed.ok) throw new UsageError(parsed.error);
  const server = createServer((request, response) => void answer(request, response, print));
  await listen(server, parsed.address, address);
  const bound = server.address() as AddressInfo;
  return {
    address: hostPort(bound.address, bound.port),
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
    const isInUse = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
    const reason = isInUse ? 'the port is in use' : reasonOf(error);
    throw new UsageError(`cannot listen on ${text} for webhooks: ${reason}`);
  }
}

async function answer(request: IncomingMessage, response: ServerResponse, print: (text: string) => void) {
  if (request.method === 'GET') return end(response, 200, 'OK\n');
  const text = await readBody(request);
  if (text === null) return end(response, 413, 'too large\n');
  const body = webhookBody.safeParse(parseJson(text));
  if (!body.success) return end(response, 400, 'expected the JSON body of an Alertmanager webhook\n');
  print(webhookText(body.data, new Date().toLocaleTimeString('en-GB')));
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
