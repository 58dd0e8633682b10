import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { plainReason } from './plain-reason';
import { percentDecoded } from './redact';
import { Socks5Client } from './undici.client';

type Connect = buildConnector.connector;

const DEFAULT_PORT = '1080';

/** With both schemes the proxy looks up the names of targets. Source: Go's HTTP client. */
export function isSocks5({ protocol }: URL): boolean {
  return protocol === 'socks5:' || protocol === 'socks5h:';
}

/** Connects to targets through a SOCKS5 proxy, which must answer each request for a tunnel within `answerMs`. `connect` opens the
 *  connection to the proxy, and starts TLS in the tunnel. */
export function throughSocks5(proxy: URL, connect: Connect, answerMs: number): Connect {
  const hostname = proxy.hostname.replace(/^\[|\]$/g, '');
  return (target, callback) => {
    connect({ protocol: 'http:', hostname, port: proxy.port || DEFAULT_PORT }, (...[error, socket]) => {
      if (error !== null) return callback(error, null);
      openTunnel(socket, proxy, target, answerMs).then(
        () => {
          if (target.protocol === 'https:') connect({ ...target, httpSocket: socket }, callback);
          else callback(null, socket);
        },
        (refusal: Error) => callback(refusal, null),
      );
    });
  };
}

function openTunnel(socket: Socket, proxy: URL, target: buildConnector.Options, answerMs: number): Promise<void> {
  const port = Number(target.port) || (target.protocol === 'https:' ? 443 : 80);
  const username = percentDecoded(proxy.username);
  const password = percentDecoded(proxy.password);
  return new Promise((resolve, reject) => {
    const client = new Socks5Client(socket, { username, password });
    const fail = (message: string): void => {
      const reason = plainReason(message.replace(/^SOCKS5 connection failed: /, ''));
      reject(new Error(`SOCKS5 proxy: ${reason}`));
    };
    const endWithoutAnswer = (): void => void socket.destroy(new Error('no answer'));
    client.once('authenticated', () => client.connect(target.hostname, port));
    client.once('connected', () => {
      socket.setTimeout(0, endWithoutAnswer);
      resolve();
    });
    // Stays: it also receives later errors of the connection, and without a listener they would end the process.
    client.on('error', (error) => fail(error.message));
    client.once('close', () => fail('closed the connection'));
    socket.setTimeout(answerMs, endWithoutAnswer);
    client.handshake();
  });
}
