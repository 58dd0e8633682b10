import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { FakeServer, tocsin } from '../testing/fake-server';

function aMember(role: string, name: string, loadedAt = 'earlier') {
  return { role, name, address: `${name}:1`, isSelf: name === 'a', report: { hostname: name, reload: { loadedAt } } };
}

describe('tocsin reload', () => {
  it("names the instances that a load balancer didn't choose, and succeeds", async () => {
    let loadedAt = 'earlier';
    const balancer = await HttpPeer.start(({ target }, response) => {
      if (target === '/-/reload') loadedAt = 'now';
      const notifiers = [aMember('notifier', 'a'), aMember('notifier', 'b', loadedAt)];
      const evaluators = [aMember('evaluator', 'a', loadedAt), aMember('evaluator', 'b')];
      response.end(JSON.stringify({ members: [...notifiers, ...evaluators] }));
    });
    onTestFinished(() => balancer.stop());
    const url = balancer.origin();
    const { code, out } = await tocsin('reload', `--notifier.url=${url}`, `--evaluator.url=${url}`);
    expect([code, ...out.trim().split('\n')]).toEqual([
      0,
      'Reloaded the notifier.',
      'Reloaded the evaluator.',
      'Not reloaded: the notifier on a (a:1). Set --notifier.url to reload it.',
      'Not reloaded: the evaluator on b (b:1). Set --evaluator.url to reload it.',
    ]);
  });

  it("reloads a server that doesn't list its instances", async () => {
    const server = await FakeServer.start();
    onTestFinished(() => server.stop());
    server.responses['POST /-/reload'] = '';
    expect(await server.tocsin('reload', `--evaluator.url=${server.url}`)).toMatchObject({ code: 0, err: '' });
  });
});
