import { execFile } from 'node:child_process';
import { afterEach, describe, expect, it } from 'vitest';
import { takeUnhandledErrorLines } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startStandalone } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const FAULT = `process.on('SIGUSR2', () => void Promise.reject(new Error('injected defect')));`;

const started = new Started();
afterEach(() => started.stopAll());

function runStatus(url: string): Promise<{ code: number | null; out: string }> {
  return new Promise((resolve) => {
    const child = execFile(PROGRAM, ['status', `--notifier.url=${url}`], (_, out) => {
      resolve({ code: child.exitCode, out });
    });
  });
}

describe('an unhandled rejection in the built program', () => {
  it('is logged, counted, and reported by the status and an alert, until a restart', async () => {
    const sink = await started.add(WebhookSink.start());
    const fault = (await started.add(new TempDirectory())).write('fault.cjs', FAULT);
    const config = `
route: { receiver: ops, group_by: [alertname], group_wait: 0s, group_interval: 1s }
receivers: [{ name: ops, webhook_configs: [{ url: '${sink.url}' }] }]
`;
    const tocsin = await started.add(startStandalone({ config, env: { NODE_OPTIONS: `--require ${fault}` } }));
    const listSent = () => sink.accepted.map((arrival) => gist(arrival));

    tocsin.process.signal('SIGUSR2');
    await waitFor('the alert', () => listSent().includes('firing TocsinNeedsRestart'));
    expect(takeUnhandledErrorLines()).toEqual([expect.stringMatching(/level=ERROR .*stack=".*fault\.cjs/)]);
    expect(await (await fetch(`${tocsin.url}/metrics`)).text()).toContain('\ntocsin_unhandled_errors_total 1\n');
    expect(await runStatus(tocsin.url)).toEqual({ code: 1, out: expect.stringContaining('Tocsin needs a restart') });

    await tocsin.process.stop();
    await tocsin.restart();
    await waitFor('the resolution', () => listSent().includes('resolved TocsinNeedsRestart'));
  });
});
