import { afterEach, beforeEach } from 'vitest';
import { type Answer, HttpPeer } from './http-peer';

/** A server for all tests of a `describe`. It is restarted for each of them, with the same `answer`. */
export function peerForTests(answer?: Answer): HttpPeer {
  const peer = new HttpPeer(answer);
  const { answer: first } = peer;

  beforeEach(async () => {
    peer.requests.length = 0;
    peer.answer = first;
    await peer.listen();
  });

  afterEach(() => peer.stop());

  return peer;
}
