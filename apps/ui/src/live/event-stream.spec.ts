import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EventStreamParser } from './live.store';

const stream =
  ': keep-alive\n\nevent: hello\ndata: {"a":1}\n\nid: x-1\nevent: ready\ndata: {}\n\nid: x-2\nevent: changes\ndata: 1\ndata: 2\n\nevent: half';

describe('EventStreamParser', () => {
  it('parses the same events however the stream is split into chunks', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(stream.length), { maxLength: 20 }), (cuts) => {
        const places = [0, ...cuts.sort((a, b) => a - b), stream.length];
        const parser = new EventStreamParser();
        const events = places.slice(1).flatMap((end, at) => [...parser.push(stream.slice(places[at], end))]);
        expect(events).toEqual([
          { name: 'hello', data: '{"a":1}', id: null },
          { name: 'ready', data: '{}', id: 'x-1' },
          { name: 'changes', data: '1\n2', id: 'x-2' },
        ]);
      }),
    );
  });
});
