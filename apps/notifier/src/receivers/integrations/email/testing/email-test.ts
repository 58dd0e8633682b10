import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { SMTPServerOptions } from 'smtp-server';
import { afterEach, expect } from 'vitest';
import type { DeliveryOutcome } from '../../../delivery';
import type { Integration } from '../../../integration';
import { aNotification } from '../../../integration.contract';
import { builtIntegration } from '../../../testing/built-integration';
import { SmtpPeer } from './smtp-peer';

/** A canary secret that must never appear in a delivery outcome. */
export const SECRET = 'canary-0123456789';

/** Returns a raw test server's response to a line, or null to send nothing. */
export type RawResponse = (line: string, socket: Socket) => string | null;

/** Creates servers and integrations, which are closed after each test. */
export function emailTest() {
  let cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup();
    cleanups = [];
  });

  return {
    async peerWith(options: SMTPServerOptions = {}): Promise<SmtpPeer> {
      const peer = await SmtpPeer.start(options);
      cleanups.push(() => peer.stop());
      return peer;
    },

    integrationTo(port: number, own: object = {}, context: Parameters<typeof builtIntegration>[2] = {}): Integration {
      const entry = {
        smarthost: `127.0.0.1:${port}`,
        from: 'tocsin@x.org',
        to: 'ops@x.org',
        require_tls: false,
        ...own,
      };
      const integration = builtIntegration('email', entry, context);
      cleanups.push(() => integration.close());
      return integration;
    },

    /** Returns the port of a server that responds to each line with `respond`. */
    async rawServer(respond: RawResponse, greeting = '220 x ESMTP', host = '127.0.0.1'): Promise<number> {
      const sockets = new Set<Socket>();
      const server = createServer((socket) => {
        sockets.add(socket);
        socket.on('error', () => {});
        if (greeting !== '') socket.write(`${greeting}\r\n`);
        socket.on('data', (chunk) => {
          for (const line of chunk.toString().split('\r\n').slice(0, -1)) {
            const text = respond(line, socket);
            if (text !== null && !socket.destroyed) socket.write(`${text}\r\n`);
          }
        });
      });
      server.listen(0, host);
      await once(server, 'listening');
      cleanups.push(() => {
        for (const socket of sockets) socket.destroy();
        server.close();
      });
      return (server.address() as AddressInfo).port;
    },
  };
}

/** Sends a notification and checks that its outcome does not contain the secret. Returns it without the thread. */
export async function notify(
  integration: Integration,
  signal: AbortSignal = new AbortController().signal,
): Promise<DeliveryOutcome> {
  const outcome = await integration.notify(aNotification(), signal);
  expect(JSON.stringify(outcome)).not.toContain(SECRET);
  expect(JSON.stringify(outcome)).not.toContain(Buffer.from(SECRET).toString('base64').slice(0, -4));
  if (outcome.kind !== 'delivered') return outcome;
  const { receiverData: _, ...rest } = outcome;
  return rest;
}
