import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describe, expect, it } from 'vitest';
import { streamJsonReply } from './json-slices';

async function sent(pieces: Iterable<string>): Promise<unknown> {
  return (await streamJsonReply(pieces)).parts.body;
}

describe('streamJsonReply', () => {
  it('sends a short text in one piece, with its length', async () => {
    expect(await sent(['[', '"é"', ']'])).toEqual(Buffer.from('["é"]'));
    expect(await sent([])).toEqual(Buffer.from(''));
  });

  it('sends a long text in slices, between which other work is done', async () => {
    const pieces = Array.from({ length: 100 }, (_, n) => `é${n},`.repeat(5_000));
    let turns = 0;
    let ended = false;
    const others = (): void => {
      turns++;
      if (!ended) setImmediate(others);
    };
    others();
    const chunks: Buffer[] = [];
    const sink = new Writable({ write: (chunk: Buffer, _encoding, done) => (chunks.push(chunk), done()) });
    await pipeline((await sent(pieces)) as NodeJS.ReadableStream, sink);
    ended = true;
    expect(Buffer.concat(chunks).toString()).toBe(pieces.join(''));
    expect(chunks.length).toBeGreaterThan(10);
    expect(turns).toBeGreaterThanOrEqual(chunks.length - 2);
  });

  it('lets other work run while it looks for the next piece', async () => {
    let turns = 0;
    let ended = false;
    const others = (): void => {
      turns++;
      if (!ended) setImmediate(others);
    };
    others();
    const search = function* (): Generator<string> {
      for (let tried = 0; tried < 100_000_000 && turns < 5; tried++) yield '';
      yield `${turns}`;
    };
    expect(await sent(search())).toEqual(Buffer.from('5'));
    ended = true;
  });
});
