import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { missingPrograms } from '../../support/missing-programs';
import { PushServer } from '../../support/push-server';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';

/** Clients for Go and Java, from their registries, push to Tocsin. Those for Node.js and Python are in
 *  `test/processes/quick/push-clients.spec.ts`. */

const started = new Started();
afterAll(() => started.stopAll());

let server: PushServer;

beforeEach(async () => {
  server = await started.add(PushServer.start());
});

/** Runs commands in a copy of a client's directory. */
async function run(client: string, ...commands: readonly (readonly string[])[]): Promise<void> {
  const directory = await started.add(new TempDirectory());
  cpSync(fileURLToPath(new URL(`push-clients/${client}`, import.meta.url)), directory.path, { recursive: true });
  for (const [program = '', ...args] of commands) await promisify(execFile)(program, args, { cwd: directory.path });
}

const labels = (job: string) => `instance="",job="${job}",path="/var/lib/"`;
const metricsOf = (job: string) => [
  `runs_total{${labels(job)}} 1`,
  `seconds_bucket{${labels(job)},le="1"} 0`,
  `seconds_bucket{${labels(job)},le="+Inf"} 1`,
  `seconds_sum{${labels(job)}} 2`,
  `seconds_count{${labels(job)}} 1`,
];

const noGo = missingPrograms('go');

describe(`the push API with the client for Go${noGo}`, () => {
  it.skipIf(noGo !== '')('takes, adds to and deletes a group', async () => {
    await run('go', ['go', 'run', '.', server.url]);
    expect(await server.push.page()).toEqual([`last_run{${labels('backup')}} 1.5`, ...metricsOf('backup')]);
  });
});

const noJava = missingPrograms('java', 'mvn');

describe(`the push API with the clients for Java${noJava}`, () => {
  it.skipIf(noJava !== '')('takes, adds to and deletes a group', async () => {
    const download = ['mvn', '-q', '-B', 'dependency:copy-dependencies', '-D', 'outputDirectory=lib'];
    await run('java', download, ['java', '-cp', 'lib/*', 'Push.java', server.url]);
    const page = await server.push.page();
    expect(page).toContain(`last_run{${labels('my_batch_job')}} 1.5`);
    for (const line of [...metricsOf('PROMETHEUS_TEXT'), ...metricsOf('PROMETHEUS_PROTOBUF')])
      expect(page).toContain(line);
    expect(page.filter((line) => line.includes('removed'))).toEqual([]);
  });
});
