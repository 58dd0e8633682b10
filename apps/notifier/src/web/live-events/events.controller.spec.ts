import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { UNRESTRICTED } from '@tocsin/http/server/access/identity';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { afterEach, describe, expect, it } from 'vitest';
import { EventsController } from './events.controller';
import { type LiveFeedService } from './live-feed.service';

let server: Server;
afterEach(() => server.close());

describe('EventsController', () => {
  it.each(['identity', 'gzip'])('closes the connection of a client that reads nothing (%s)', async (encoding) => {
    let isClosed = false;
    const texts = (async function* () {
      for (;;) yield randomBytes(2 ** 19).toString('hex');
    })();
    const feed: Pick<LiveFeedService, 'open'> = { open: async () => ({ texts, close: () => (isClosed = true) }) };
    const controller = new EventsController(feed as LiveFeedService);
    server = createServer((raw, response) => {
      // A minute in a tenth of a second.
      const setTimeout = response.setTimeout.bind(response);
      response.setTimeout = (ms, callback) => setTimeout(ms / 600, callback);
      const reply = { hijack: () => undefined, raw: response } as unknown as FastifyReply;
      void controller.get({}, raw as unknown as FastifyRequest, reply, UNRESTRICTED);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    client.write(`GET / HTTP/1.1\r\nHost: x\r\nAccept-Encoding: ${encoding}\r\n\r\n`);
    await once(client, 'readable');
    await expect.poll(() => isClosed).toBe(true);
    await expect.poll(() => new Promise((done) => server.getConnections((_, count) => done(count)))).toBe(0);
    client.destroy();
  });
});
