import { readFileSync } from 'node:fs';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { Webhook } from 'standardwebhooks';
import { afterAll, describe, expect, it } from 'vitest';
import { Reader, ROOT } from '../../support/documentation/reader';
import { parseSteps } from '../../support/documentation/steps';
import { Started } from '../../support/started';

const GUIDE = readFileSync(`${ROOT}docs/webhooks.md`, 'utf8');
const ROUTE = 'route: { receiver: tickets, group_wait: 0s, group_interval: 1h }\n';

const started = new Started();
afterAll(() => started.stopAll());

describe('the commands of docs/webhooks.md', () => {
  it('connect a program, and replay the request that it rejected with a valid signature', async () => {
    const program = await started.add(HttpPeer.start());
    program.answer = ({ body, headers }, response) => {
      const isRejected = body.includes('DiskFull') && !String(headers['webhook-id']).startsWith('replay');
      response.writeHead(isRejected ? 400 : 200).end();
    };
    const reader = await started.add(Reader.create([['https://tickets.example.com', program.origin()]]));
    const configure = (receivers: string) =>
      reader.follow({ kind: 'file', name: 'alertmanager.yml', text: ROUTE + receivers, isAppended: false });
    // `python-client.full.spec.ts` runs the part between these two.
    const [setup = '', rest = ''] = GUIDE.split(/^## Generate types$.*^## Ignore duplicates$/ms);

    // There is no evaluator to reload, and another test may run one at the default address.
    await reader.run('export TOCSIN_EVALUATOR_URL=$TOCSIN_NOTIFIER_URL');
    await configure('receivers: [{ name: tickets }]');
    await reader.follow({ kind: 'command', text: 'tocsin notifier', output: [] });
    await configure(/```yaml\n([^`]*)/.exec(setup)![1]!);
    for (const step of parseSteps(setup)) await reader.follow(step);
    await reader.run('tocsin alert add DiskFull instance=db1');
    for (const step of parseSteps(rest)) await reader.follow(step);

    const verifier = new Webhook((await reader.run('cat webhook-secret')).trim());
    for (const { body, headers } of program.requests) verifier.verify(body, headers as Record<string, string>);
    const bodies = program.requests.map(({ body }) => body).filter((body) => body.includes('DiskFull'));
    expect(bodies).toEqual([expect.any(String), bodies[0]]);
  });
});
