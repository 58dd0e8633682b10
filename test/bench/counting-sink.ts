/**
 * A webhook receiver in its own process. It answers 200 and records when each group was notified.
 *
 * It reads HTTP directly from the socket, because it shares the machine with the measured server: a complete HTTP server
 * would need as much CPU time as the sender.
 */
import { createServer, type Socket } from 'node:net';
import { getPort } from '../support/get-port';
import { type SinkNotification } from './sink-process';

const ANSWER = Buffer.from('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
const GROUP_LABELS = Buffer.from('"groupLabels":{');
const HEAD_END = Buffer.from('\r\n\r\n');
const NOTHING = Buffer.alloc(0);

let notifications: SinkNotification[] = [];

function take(socket: Socket): void {
  let waiting: Buffer = NOTHING;
  socket.setNoDelay(true);
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer) => {
    waiting = waiting.length === 0 ? chunk : Buffer.concat([waiting, chunk]);
    for (let end = requestEnd(waiting); end > 0 && end <= waiting.length; end = requestEnd(waiting)) {
      notifications.push([groupOf(waiting.subarray(0, end)), performance.timeOrigin + performance.now()]);
      waiting = waiting.subarray(end);
      socket.write(ANSWER);
    }
  });
}

/** Length of the first request in the buffer, whose body may still be incomplete; 0 until its head is complete. */
function requestEnd(buffer: Buffer): number {
  const headEnd = buffer.indexOf(HEAD_END);
  if (headEnd === -1) return 0;
  const length = /\r\ncontent-length: *(\d+)/i.exec(buffer.toString('latin1', 0, headEnd));
  if (!length) throw new Error('the sink needs requests with a Content-Length');
  return headEnd + HEAD_END.length + Number(length[1]);
}

function groupOf(request: Buffer): string {
  const start = request.indexOf(GROUP_LABELS) + GROUP_LABELS.length;
  return request.toString('utf8', start, request.indexOf('}', start));
}

const server = createServer(take);
server.listen(0, '127.0.0.1', () => process.send?.({ port: getPort(server.address()) }));

process.on('message', (question: 'count' | 'take') => {
  if (question === 'count') process.send?.({ count: notifications.length });
  if (question === 'take') {
    process.send?.({ notifications });
    notifications = [];
  }
});
process.on('disconnect', () => process.exit());
