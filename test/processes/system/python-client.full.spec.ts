import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ClockedNotifier } from '../../in-process/support/clocked-notifier';
import { SignedRun } from '../../in-process/support/signed-run';
import { listEndpoints, needsNoInput } from '../../support/openapi/endpoints';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { SIGNING_SECRET } from '../../support/webhook-sink';

const PACKAGES = fileURLToPath(new URL('../../../node_modules/.cache/tocsin-python-client', import.meta.url));
const GUIDE = readFileSync(new URL('../../../docs/webhooks.md', import.meta.url), 'utf8');

/** Calls the operations whose IDs follow the URL in the arguments, and prints the status of each. */
const CALL_OPERATIONS = `
import glob, importlib, re, sys
from tocsin_client import Client, models
client = Client(sys.argv[1])
bodies = {'explain': models.ExplainBody.from_dict({'labels': {'alertname': 'page'}})}
for id in sys.argv[2:]:
    [path] = glob.glob('tocsin_client/api/*/%s.py' % re.sub('[A-Z]', lambda m: '_' + m[0].lower(), id))
    operation = importlib.import_module(path[:-3].replace('/', '.'))
    response = operation.sync_detailed(client=client, **({'body': bodies[id]} if id in bodies else {}))
    print(id, int(response.status_code), response.parsed is not None)
`;

/** Passes each recorded request to the guide's function twice, at the request's own time, and prints what it does. */
const REPLAY_REQUESTS = `
import json, time_machine
class Tickets:
    def close(self, key): print('close')
    def create_or_update(self, key, alerts): print('update')
for request in json.load(open('requests.json')):
    with time_machine.travel(request['atMs'] / 1000):
        for _ in range(2): receive(request['body'].encode(), request['headers'], Tickets())
`;

const started = new Started();
afterAll(() => started.stopAll());

describe('a client that openapi-python-client generates', () => {
  let run: SignedRun;
  let directory: TempDirectory;
  let pipeline = {};

  async function python(...args: string[]): Promise<string[]> {
    const env = { ...process.env, PYTHONPATH: PACKAGES, ...pipeline };
    const { stdout } = await promisify(execFile)('python3', args, { cwd: directory.path, env });
    return stdout.trim().split('\n');
  }

  beforeAll(async () => {
    directory = await started.add(new TempDirectory());
    if (!existsSync(`${PACKAGES}/openapi_python_client`)) {
      const packages = ['openapi-python-client==0.29.1', 'standardwebhooks==1.4.2', 'time-machine~=2.16'];
      await python('-m', 'pip', 'install', '--quiet', '--target', PACKAGES, ...packages);
    }
    run = await SignedRun.start(started);
    await run.causeEveryReason();
    const [, command = ''] = /^openapi-python-client (.*)/m.exec(GUIDE) ?? [];
    const args = command.replace('http://localhost:9093', run.notifier.url).split(' ');
    // The hooks only format the generated code.
    const config = directory.write('generator.yml', 'post_hooks: []');
    await python('-m', 'openapi_python_client', ...args, '--config', config, '--fail-on-warning');
  }, 300_000);

  it('reads the responses of the notifier', async () => {
    // This notifier has no evaluator and isn't a shadow, and the event stream has no end.
    const ids = listEndpoints()
      .filter((one) => needsNoInput(one) || one.id === 'explain')
      .filter((one) => one.server === 'notifier' && !one.isForwarded && !one.events && one.id !== 'getShadowReport')
      .map(({ id }) => id);
    expect(ids).toContain('getHealth');
    const lines = await python('-c', CALL_OPERATIONS, `${run.notifier.url}/api/tocsin/v1`, ...ids);
    expect(lines).toEqual(ids.map((id) => `${id} 200 True`));
  });

  it('creates and expires a silence as in the guide, and says why a wrong token fails', async () => {
    const guide = readFileSync(new URL('../../../docs/silence-api.md', import.meta.url), 'utf8');
    const tokens = [{ name: 'ci', sha256: hash('sha256', 'tocsin_ci') }];
    const access = JSON.stringify({ tokens, roles: [{ token: 'ci', role: 'responder' }] });
    const options = { accessFile: directory.write('access.yml', access) };
    const notifier = await started.add(new ClockedNotifier(new FakeClock(Date.now()), options));
    await notifier.start('route: { receiver: a }\nreceivers: [{ name: a }]');
    const get = (path: string) =>
      fetch(`${notifier.url}/api/v2/${path}`, { headers: { authorization: 'Bearer tocsin_ci' } });
    directory.write('openapi.json', await (await get('openapi.json')).text());
    const args = /^openapi-python-client (.*)/m.exec(guide)![1]!.split(' ');
    await python('-m', 'openapi_python_client', ...args, '--config', 'generator.yml', '--fail-on-warning');
    const deploy = (token: string) => {
      pipeline = { TOCSIN_NOTIFIER_URL: notifier.url, TOCSIN_TOKEN: token };
      return python('-c', /```python\n([^`]*)/.exec(guide)![1]!);
    };
    expect(await deploy('tocsin_ci')).toEqual(['Deploy here']);
    expect(await (await get('silences')).json()).toMatchObject([{ login: 'ci', status: { state: 'expired' } }]);
    await expect(deploy('wrong')).rejects.toMatchObject({ stderr: expect.stringMatching(/^Not silenced: (?!None)/) });
  }, 300_000);

  it("lets the guide's program verify every message, drop duplicates, and close a ticket only for a recovery", async () => {
    const requests = run.peer.requests
      .map((request, index) => ({ ...request, atMs: run.arrivalTimesMs[index] }))
      .filter(({ target }) => target === '/');
    directory.write('requests.json', JSON.stringify(requests));
    directory.write('webhook-secret', `${SIGNING_SECRET}\n`);
    const actions = await python('-c', /```python\n([^`]*)/.exec(GUIDE)![1] + REPLAY_REQUESTS);
    expect(actions).toHaveLength(requests.length);
    expect(actions.filter((action) => action === 'close')).toHaveLength(1);
    expect(requests.filter(({ body }) => JSON.parse(body).status === 'resolved')).toHaveLength(3);
  });
});
