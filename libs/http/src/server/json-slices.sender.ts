import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SLICE_MS } from '@tocsin/common/time/slices';
import type { FastifyReply } from 'fastify';

/** Maximum length of a slice, characters. */
const SLICE_LENGTH = 128 * 1024;

/** Sends JSON in slices, between which other requests are handled. Pieces can be empty, where finding the next one takes long. */
export async function sendJsonPieces(reply: FastifyReply, pieces: Iterable<string>): Promise<void> {
  const slices = cutSlices(pieces);
  let first = '';
  let next = slices.next();
  while (next.done !== true && first === '') {
    first = next.value;
    if (first === '') await nextTurn();
    next = slices.next();
  }
  void reply.header('Content-Type', 'application/json');
  if (next.done === true) void reply.send(Buffer.from(first));
  else void reply.send(Readable.from(buffers(first, next.value, slices), { objectMode: false }));
}

/** Yields an empty slice when its time is over before it is full. */
function* cutSlices(pieces: Iterable<string>): Generator<string> {
  let slice = '';
  let endMs = performance.now() + SLICE_MS;
  for (const piece of pieces) {
    slice += piece;
    const isFull = slice.length >= SLICE_LENGTH;
    if (!isFull && performance.now() < endMs) continue;
    yield isFull ? slice : '';
    if (isFull) slice = '';
    endMs = performance.now() + SLICE_MS;
  }
  if (slice !== '') yield slice;
}

async function* buffers(first: string, second: string, rest: Iterable<string>): AsyncGenerator<Buffer> {
  yield Buffer.from(first);
  if (second !== '') yield Buffer.from(second);
  for (const slice of rest) {
    await nextTurn();
    if (slice !== '') yield Buffer.from(slice);
  }
}
