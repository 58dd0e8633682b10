import { createServer, type Server, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { getPort } from '../get-port';
import { type Random } from '../random';

/** 100 MB of zeros. */
const BOMB = gzipSync(Buffer.alloc(100_000_000));
const ENDLESS = Buffer.alloc(16_384, 'x');

type Responder = (socket: Socket, random: Random) => void;

const json =
  (body: string, more = ''): Responder =>
  (socket) =>
    void socket.end(
      `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n${more}Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
    );
const raw =
  (text: string): Responder =>
  (socket) =>
    void socket.end(text, 'latin1');
/** Sends `start`, then `part` until the client closes the connection. */
const endless =
  (start: string, part: string | Buffer, everyMs: number): Responder =>
  (socket) => {
    socket.write(start, 'latin1');
    const timer = setInterval(() => socket.writableNeedDrain || socket.write(part), everyMs);
    socket.once('close', () => clearInterval(timer));
  };

/** HTTP responses by what is wrong with them. */
const HTTP: Readonly<Record<string, Responder>> = {
  'nothing at all': () => undefined,
  'closed immediately': (socket) => void socket.destroy(),
  'reset in the middle': (socket) => {
    socket.write('HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"ok":', () => socket.resetAndDestroy());
  },
  'endless header': endless('HTTP/1.1 200 OK\r\nX-Endless: ', ENDLESS, 5),
  'endless headers': endless('HTTP/1.1 200 OK\r\n', 'X-Again: x\r\n'.repeat(500), 5),
  'endless body': endless('HTTP/1.1 200 OK\r\n\r\n', ENDLESS, 5),
  'slow header': endless('HTTP/1.1 200 OK\r\nX-Slow: ', 'x', 200),
  'slow body': endless('HTTP/1.1 500 No\r\nContent-Length: 100000\r\n\r\n', 'x', 200),
  'endless interim responses': endless('', 'HTTP/1.1 103 Early Hints\r\nLink: </x>\r\n\r\n', 10),
  'not HTTP': raw('\0\x01\x02SSH-2.0-x\r\n\r\n'),
  'broken status': raw('HTTP/1.1 abc OK\r\n\r\n'),
  'status 999': raw('HTTP/1.1 999 \x00\r\nContent-Length: 0\r\n\r\n'),
  'two lengths': raw('HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nabc'),
  'broken chunks': raw('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\nabc\r\n'),
  'a redirect to itself': raw('HTTP/1.1 307 Again\r\nLocation: /again\r\nContent-Length: 0\r\n\r\n'),
  'a redirect to a file': raw('HTTP/1.1 302 There\r\nLocation: file:///etc/passwd\r\nContent-Length: 0\r\n\r\n'),
  'a broken redirect': raw('HTTP/1.1 308 There\r\nLocation: http://[::\xff:99999/\r\nContent-Length: 0\r\n\r\n'),
  'a long wait': raw('HTTP/1.1 429 Later\r\nRetry-After: 99999999999999999999\r\nContent-Length: 0\r\n\r\n'),
  'a wait in the past': raw('HTTP/1.1 503 Later\r\nRetry-After: -1\r\nContent-Length: 0\r\n\r\n'),
  'a compressed bomb': (socket) => {
    socket.write(`HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: ${BOMB.length}\r\n\r\n`);
    socket.end(BOMB);
  },
  'no JSON': json('<html>'),
  null: json('null'),
  'deep JSON': json('['.repeat(30_000)),
  'wrong types': json(
    '{"ok":{},"status":[],"errcode":"x","error":{"a":1},"errors":7,"errorMessages":null,"access_token":{},"expires_in":"x","id":[],"key":1,"ts":{},"channel":[],"issues":{},"result":"x","message":[]}',
  ),
  'a list': json('[1,null,"a"]'),
  'wrong types in lists': json('{"issues":[null,1,{"key":{},"fields":7}],"errors":[{}],"result":{"message_id":"x"}}'),
  success: json(
    '{"ok":true,"status":"success","errcode":0,"access_token":"t","id":"1","key":"A-1","ts":"1","issues":[]}',
  ),
};

/** Greetings of mail servers. */
const SMTP: readonly Responder[] = [
  () => undefined,
  raw('x\r\n'),
  raw('999 -\r\n'),
  endless('220', ENDLESS, 5),
  endless('', '220-again\r\n'.repeat(100), 5),
  (socket) => {
    socket.write('220 hello\r\n');
    socket.on('data', () => socket.writableNeedDrain || socket.write('250-STARTTLS\r\n'.repeat(1_000)));
  },
  (socket) => {
    socket.write('220 hello\r\n');
    socket.on('data', () => socket.write('421 \xff\0 no\r\n', 'latin1'));
  },
];

/** Servers for all kinds of receivers, which respond to each request in a different wrong way. */
export class HostileReceivers {
  /** Number of responses. */
  responseCount = 0;
  private readonly sockets = new Set<Socket>();
  private readonly http: Server;
  private readonly smtp: Server;

  private constructor(random: Random) {
    const responders = Object.values(HTTP);
    this.http = this.serve((socket) => {
      socket.once('data', () => {
        this.responseCount++;
        random.pick(responders)(socket, random);
      });
    });
    this.smtp = this.serve((socket) => {
      this.responseCount++;
      random.pick(SMTP)(socket, random);
    });
  }

  static async start(random: Random): Promise<HostileReceivers> {
    const servers = new HostileReceivers(random);
    for (const server of [servers.http, servers.smtp]) {
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    }
    return servers;
  }

  /** Where `echoedConfig` sends notifications. */
  get places() {
    const http = { origin: () => `http://127.0.0.1:${getPort(this.http.address())}` };
    return { http, proxy: http, rejectingProxy: http, smtp: { port: getPort(this.smtp.address()) } };
  }

  async stop(): Promise<void> {
    for (const socket of this.sockets) socket.destroy();
    await Promise.all([this.http, this.smtp].map((server) => new Promise((resolve) => server.close(resolve))));
  }

  private serve(respond: (socket: Socket) => void): Server {
    return createServer((socket) => {
      this.sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
      respond(socket);
    });
  }
}
