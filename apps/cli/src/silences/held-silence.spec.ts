import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ALERTMANAGER_FLAGS } from '../client/client-flags';
import { requireOk } from '../command-line/command';
import { parseFlags } from '../command-line/parse-flags';
import { HeldSilence } from './held-silence';

describe('HeldSilence', () => {
  it('posts its silence again, with the same key, to a notifier that has restarted during a Redis outage', async () => {
    const keys: unknown[] = [];
    const silence = { id: 'a', status: { state: 'active' }, endsAt: '9999-01-01T00:00:00Z' };
    const notifier = await HttpPeer.start(({ method, headers }, response) => {
      if (method === 'POST') keys.push(headers['idempotency-key']);
      const isUnknown = method === 'GET' && keys.length < 2;
      response.writeHead(isUnknown ? 503 : 200).end(JSON.stringify(method === 'POST' ? { silenceID: 'a' } : silence));
    });
    onTestFinished(() => notifier.stop());
    const { flags } = requireOk(parseFlags(ALERTMANAGER_FLAGS, [`--notifier.url=${notifier.origin()}`], {}));
    const content = { matchers: [], createdBy: 'ci', comment: 'deploy' };
    const held = new HeldSilence(content, flags, { out: () => undefined, err: () => undefined });

    await held.extend(60_000);
    await held.extend(60_000);

    expect(keys).toEqual([expect.any(String), keys[0]]);
  });
});
