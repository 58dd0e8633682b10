import { afterEach, beforeEach } from 'vitest';
import { type PeerHandler, HttpPeer } from './http-peer';

/** Returns a server for all tests of a `describe`. Before each test, it is restarted with the original handler. */
export function peerForTests(answer?: PeerHandler): HttpPeer {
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
