import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { RunningProcess } from './process';
import type { Started } from './started';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

/** Responses by the path and the decoded form of their request. */
type Recording = Record<string, { readonly status: number; readonly body: string }>;

/**
 * Starts a server with these log lines, and returns its URL. It forwards to a real VictoriaLogs if `victoria-logs` is on
 * the `PATH`, and otherwise replays `recordingFile`. With `TOCSIN_TEST_RECORD=1`, the real responses replace that file.
 */
export async function startVictoriaLogs(
  started: Started,
  lines: readonly object[],
  recordingFile: URL,
): Promise<string> {
  const isInstalled = spawnSync('victoria-logs', ['--version']).error === undefined;
  const realUrl = isInstalled ? await startRealServer(started, lines) : null;
  const recording = isInstalled ? {} : (JSON.parse(readFileSync(recordingFile, 'utf8')) as Recording);
  const respond = async (path: string, form: string): Promise<Recording[string]> => {
    const key = `${path} ${decodeURIComponent(form)}`;
    if (realUrl !== null) {
      const real = await fetch(realUrl + path, { method: 'POST', body: new URLSearchParams(form) });
      recording[key] = { status: real.status, body: await real.text() };
      if (process.env['TOCSIN_TEST_RECORD']) writeFileSync(recordingFile, `${JSON.stringify(recording, null, 2)}\n`);
    }
    return recording[key] ?? { status: 500, body: `no recorded response for ${key}` };
  };
  const starting = HttpPeer.start((request, response) => {
    void respond(response.req.url!, request.body).then(({ status, body }) => response.writeHead(status).end(body));
  });
  return (await started.add(starting)).origin();
}

async function startRealServer(started: Started, lines: readonly object[]): Promise<string> {
  const directory = await started.add(new TempDirectory());
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`-storageDataPath=${directory.file('data')}`, `-httpListenAddr=${address}`, '-retentionPeriod=50y'];
  await started.add(RunningProcess.spawn({ command: 'victoria-logs', args }));
  const url = `http://${address}`;
  await waitFor('VictoriaLogs to be ready', async () => (await fetch(`${url}/health`)).ok);
  await fetch(`${url}/insert/jsonline`, { method: 'POST', body: lines.map((line) => JSON.stringify(line)).join('\n') });
  await waitFor('the lines to be searchable', async () => {
    const found = await (await fetch(`${url}/select/logsql/query?query=*`)).text();
    return found.split('\n').length > lines.length;
  });
  return url;
}
