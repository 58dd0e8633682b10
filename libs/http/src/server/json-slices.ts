import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SLICE_MS } from '@tocsin/common/time/slices';
import { HttpReply } from './http-reply';

/** Maximum length of a slice, characters. */
const SLICE_LENGTH = 128 * 1024;

/** Streams JSON, yielding to the event loop between slices. A slow producer can emit empty pieces to allow a pause. */
export async function streamJsonReply(pieces: Iterable<string>): Promise<HttpReply> {
  const slices = cutSlices(pieces);
  const first = await slices.next();
  const second = await slices.next();
  const headers = { 'Content-Type': 'application/json' };
  if (first.done === true || second.done === true) return new HttpReply({ headers, body: first.value });
  const body = Readable.from(slices, { objectMode: false });
  body.unshift(Buffer.concat([first.value, second.value]));
  return new HttpReply({ headers, body });
}

/** Joins the pieces into slices of about `SLICE_LENGTH`. Always yields at least one. */
async function* cutSlices(pieces: Iterable<string>): AsyncGenerator<Buffer, undefined> {
  let slice = '';
  let endMs = performance.now() + SLICE_MS;
  for (const piece of pieces) {
    if (slice.length >= SLICE_LENGTH) {
      yield Buffer.from(slice);
      slice = '';
      endMs = 0;
    }
    slice += piece;
    if (performance.now() < endMs) continue;
    await nextTurn();
    endMs = performance.now() + SLICE_MS;
  }
  yield Buffer.from(slice);
}
