import { type AddressInfo, connect, createServer, type LookupFunction } from 'node:net';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { limitLookups } from './name-lookup';

/** Lookups that the test answers. */
class FakeDns {
  /** Names being looked up, with the callbacks that answer them. */
  readonly running = new Map<string, () => void>();
  readonly answered: string[] = [];
  private readonly lookup = limitLookups((host, _, callback) => {
    this.running.set(host, () => {
      this.running.delete(host);
      if (host.startsWith('dead')) callback(Object.assign(new Error(host), { code: 'EAI_AGAIN' }), '');
      else callback(null, `address of ${host}`, 4);
    });
  });

  ask(...hosts: readonly string[]): void {
    const listen: Parameters<LookupFunction>[2] = (error, address) =>
      this.answered.push(error === null ? String(address) : error.message);
    for (const host of hosts) this.lookup(host, {}, listen);
  }

  answer(...hosts: readonly string[]): void {
    for (const host of hosts) this.running.get(host)?.();
  }

  get names(): string[] {
    return [...this.running.keys()];
  }
}

const dead = Array.from({ length: 20 }, (_, index) => `dead${index}`);

describe('limitLookups', () => {
  it('combines concurrent lookups, but not later ones', () => {
    const dns = new FakeDns();
    dns.ask('a', 'a', 'b', 'a');
    expect(dns.names).toEqual(['a', 'b']);
    dns.answer('b', 'a');
    expect(dns.answered).toEqual(['address of b', 'address of a', 'address of a', 'address of a']);
    dns.ask('a');
    expect(dns.names).toEqual(['a']);
  });

  it('leaves lookups to other threads', () => {
    const dns = new FakeDns();
    dns.ask(...dead);
    expect(dns.names).toEqual(dead.slice(0, 12));
    dns.answer('dead0');
    expect(dns.names).toEqual(dead.slice(1, 13));
  });

  it('does not delay other names when it repeats lookups that timed out', () => {
    const dns = new FakeDns();
    dns.ask(...dead);
    dns.answer(...dead);
    expect(dns.answered).toEqual(dead);
    dns.ask(...dead, 'alive');
    expect(dns.names).toEqual([...dead.slice(0, 4), 'alive']);
    dns.answer('alive', 'dead0');
    expect(dns.names).toEqual(dead.slice(1, 5));
  });
});

describe('connections', () => {
  it('keep trying an address while this thread is busy', async () => {
    const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const lookup: LookupFunction = (_, __, callback) => {
      callback(null, [
        { address: '127.0.0.1', family: 4 },
        { address: '::1', family: 6 },
      ]);
      // The connection is being opened now.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
    };
    // From here on, the event loop handles timers before connections.
    await new Promise((resolve) => setImmediate(resolve));
    const socket = connect({ host: 'target.test', port: (server.address() as AddressInfo).port, lookup });
    await once(socket, 'connect');
    expect(socket.remoteAddress).toBe('127.0.0.1');
    socket.destroy();
    server.close();
  });
});
