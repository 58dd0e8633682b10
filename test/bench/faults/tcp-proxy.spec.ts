import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { getPort } from '../../support/get-port';
import { sleep } from '../../support/wait-for';
import { TcpProxy } from './tcp-proxy';

/** Returns both ends of a connection through a proxy. */
async function openLink() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = await TcpProxy.start(`tcp://127.0.0.1:${getPort(server.address())}`);
  onTestFinished(async () => {
    await proxy.stop();
    server.close();
  });
  const dial = () => connect(Number(new URL(proxy.url).port), '127.0.0.1').resume();
  const client = dial();
  const [upstream] = (await once(server, 'connection')) as [Socket];
  return { proxy, client, upstream, dial };
}

describe('TcpProxy', () => {
  it('delays data, and delivers it even if the sender closes the connection meanwhile', async () => {
    const { proxy, client, upstream } = await openLink();
    proxy.pass(60);
    const sentAtMs = performance.now();
    client.end('hello');
    expect(await text(upstream)).toBe('hello');
    expect(performance.now() - sentAtMs).toBeGreaterThan(30);
  });

  it('delivers dropped data when the link recovers', async () => {
    const { proxy, client, upstream } = await openLink();
    proxy.drop();
    client.write('one ');
    await sleep(50);
    expect(upstream.bytesRead).toBe(0);
    proxy.pass();
    client.end('two');
    expect(await text(upstream)).toBe('one two');
  });

  it('loses dropped data whose sender has given up', async () => {
    const { proxy, client, upstream } = await openLink();
    proxy.drop();
    await once(client.end('hello'), 'close');
    proxy.pass();
    expect(await text(upstream)).toBe('');
  });

  it('rejects open and new connections', async () => {
    const { proxy, client, dial } = await openLink();
    proxy.reject();
    await expect(once(client, 'close')).rejects.toThrow('ECONNRESET');
    await expect(once(dial(), 'close')).rejects.toThrow('ECONNRESET');
  });
});
