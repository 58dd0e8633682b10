import { isIP } from 'node:net';
import { Controller, Get, Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { describe, expect, it } from 'vitest';
import { Open } from './access/access.decorator';
import { HttpServer } from './http-server';
import { Listener } from './listener';

@Controller()
class HelloController {
  @Get()
  @Open()
  hello(): string {
    return 'hello';
  }
}

@Module({ controllers: [HelloController] })
class HelloModule {}

describe('Listener', () => {
  it('has an address and accepts connections before there is a server', async () => {
    const listener = await Listener.open({ host: '127.0.0.1', port: 0 });
    const { port } = listener.bound;
    const response = fetch(`http://127.0.0.1:${port}/`);
    const server = await HttpServer.create({ module: HelloModule, log: nullLog });
    server.serve(listener);
    expect(await (await response).text()).toBe('hello');
    await server.close();
    await expect(fetch(`http://127.0.0.1:${port}/`)).rejects.toThrow();
  });

  it.each([
    ['the IPv4 address of a name that also has an IPv6 address', ['::1', '127.0.0.1'], '127.0.0.1'],
    ['the IPv6 address of a name without another one', ['::1'], '::1'],
  ])('listens on %s', async (_, addresses, expected) => {
    const found = addresses.map((address) => ({ address, family: isIP(address) }));
    const listener = await Listener.open({ host: 'localhost', port: 0 }, async () => found);
    expect(listener.bound.host).toBe(expected);
    await listener.close();
  });

  it('rejects a port that is in use, or takes the next free one', async () => {
    const first = await Listener.open({ host: '127.0.0.1', port: 0 });
    const { host, port } = first.bound;
    const error = `cannot listen on 127.0.0.1:${port}: another program uses this port`;
    await expect(Listener.open({ host, port })).rejects.toThrow(error);
    const next = await Listener.open({ host, port, orNext: true });
    expect(next.bound.port).toBeGreaterThan(port);
    await Promise.all([first.close(), next.close()]);
  });
});
