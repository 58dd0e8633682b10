import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';

/** The suite has over 100 dependencies, so only this test installs it. */
const SUITE = '@modelcontextprotocol/conformance@0.1.16';
const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/tocsin-mcp-conformance', import.meta.url));
const PROGRAM = `${CACHE}/node_modules/.bin/conformance`;

/** The other scenarios need the suite's own example tools, or features that Tocsin doesn't offer. */
const SCENARIOS = ['server-initialize', 'ping', 'tools-list', 'dns-rebinding-protection'];

const run = promisify(execFile);
const started = new Started();
afterAll(() => started.stopAll());

describe('the built program with --web.enable-mcp', () => {
  let url: string;

  beforeAll(async () => {
    if (!existsSync(PROGRAM)) {
      await run('npm', ['install', '--prefix', CACHE, '--ignore-scripts', '--no-audit', '--no-fund', SUITE]);
    }
    const config = 'route: { receiver: team }\nreceivers: [{ name: team }]';
    const tocsin = await started.add(startStandalone({ config, flags: ['--web.enable-mcp'] }));
    url = `${tocsin.url}/mcp`;
  }, 300_000);

  it.each(SCENARIOS)('passes the official conformance scenario %s', async (scenario) => {
    const directory = await started.add(new TempDirectory());
    const args = [PROGRAM, 'server', '--url', url, '--scenario', scenario];
    const { stdout } = await run(process.execPath, args, { cwd: directory.path });
    expect(stdout).toMatch(/Passed: ([1-9]\d*)\/\1, 0 failed/);
  });

  it('runs a tool, although the SDK is in another bundle than its schema', async () => {
    const client = new Client({ name: 'test', version: '1' });
    await client.connect(new StreamableHTTPClientTransport(new URL(url)));
    const result = await client.callTool({ name: 'list_alerts', arguments: { filter: ['team="db"'] } });
    await client.close();
    expect(result.content).toEqual([
      { type: 'text', text: '{"total":0,"bySeverity":{},"byState":{},"byName":{},"alerts":[]}' },
    ]);
  });
});
