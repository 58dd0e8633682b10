import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { callListeners } from '@tocsin/common/errors/isolate';

/**
 * The end-of-request callbacks for each connection's pipelined requests. They share one `close` listener, because Node
 * warns if a socket has more than ten listeners.
 */
const callbacksBySocket = new WeakMap<Socket, Set<() => void>>();

/**
 * Calls `ended` once, when the response is complete or the client has disconnected. Returns a function that cancels the
 * call.
 *
 * A response's `close` event is not enough: Node never emits it for a pipelined request that still waits for the
 * connection.
 */
export function onRequestEnd(request: IncomingMessage, response: ServerResponse, ended: () => void): () => void {
  const isPipelined = request.httpVersionMajor === 1 && response.socket === null;
  const callbacks = isPipelined ? getCallbacks(request.socket) : null;
  const cancel = (): void => {
    response.off('close', end);
    callbacks?.delete(end);
  };
  const end = (): void => {
    cancel();
    ended();
  };
  response.on('close', end);
  callbacks?.add(end);
  return cancel;
}

function getCallbacks(socket: Socket): Set<() => void> {
  const known = callbacksBySocket.get(socket);
  if (known !== undefined) return known;
  const callbacks = new Set<() => void>();
  callbacksBySocket.set(socket, callbacks);
  socket.once('close', () => callListeners(callbacks));
  return callbacks;
}
