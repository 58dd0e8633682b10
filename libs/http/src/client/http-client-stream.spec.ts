import { text } from 'node:stream/consumers';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type PeerHandler, HttpPeer } from '../testing/http-peer';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG } from './http-config';
import type { HttpStream } from './http-result';

let peer: HttpPeer;
let client: HttpClient;
let answer: PeerHandler;

beforeEach(async () => {
  peer = await HttpPeer.start((...asked) => answer(...asked));
  client = new HttpClient(DEFAULT_HTTP_CONFIG, { userAgent: 'x', clock: new FakeClock(), environment: {} });
});

afterEach(async () => {
  await peer.stop();
  await client.close();
});

async function opened(): Promise<HttpStream> {
  const result = await client.stream('GET', peer.origin(), { timeoutMs: 60_000 });
  if (result.kind !== 'stream') throw new Error(JSON.stringify(result));
  return result;
}

describe('HttpClient.stream', () => {
  it('returns the body of a successful response as it arrives', async () => {
    let end = (): void => {};
    answer = (_, response) => {
      response.writeHead(206, { 'x-a': 'b' }).write('one,');
      end = () => response.end('two');
    };
    const { status, headers, body } = await opened();
    expect([status, headers['x-a']]).toEqual([206, 'b']);
    end();
    expect(await text(body)).toBe('one,two');
  });

  it('has back pressure', async () => {
    const chunk = Buffer.alloc(1 << 20);
    let sent = 0;
    answer = (_, response) => {
      const send = (): void => {
        if (++sent <= 64) response.write(chunk, () => send());
        else response.end();
      };
      send();
    };
    const { body } = await opened();
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(sent).toBeLessThan(32);
    let bytes = 0;
    for await (const part of body) bytes += (part as Buffer).length;
    expect(bytes).toBe(64 << 20);
  });

  it('aborts the request when the body is destroyed', async () => {
    answer = (_, response) => response.write('one');
    const { body } = await opened();
    body.destroy();
    await expect.poll(() => peer.closedConnections).toBe(1);
  });

  it('fails if the response is incomplete', async () => {
    answer = (_, response) => response.write('one', () => response.destroy());
    const { body } = await opened();
    await expect(text(body)).rejects.toThrow();
  });

  it('returns complete error responses without secrets', async () => {
    answer = (_, response) => response.writeHead(500).end('no s3cret-s3cret');
    const result = await client.stream('GET', peer.origin(), { secrets: ['s3cret-s3cret'] });
    expect(result).toMatchObject({ kind: 'response', status: 500, body: 'no <redacted>' });
  });
});
