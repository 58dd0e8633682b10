import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TempDirectory } from '../support/temp-directory';
import { HelperProcess, waitForCount } from './helper-process';

describe('HelperProcess', () => {
  it('fails requests and still stops after its process has exited', async () => {
    const directory = new TempDirectory();
    onTestFinished(() => directory.stop());
    const file = directory.write('crash.mjs', "process.on('message', () => process.exit(1));");
    const helper = new HelperProcess(pathToFileURL(file));
    await expect(helper.request('first')).rejects.toThrow('crash.mjs has exited');
    await expect(helper.request('second')).rejects.toThrow('crash.mjs has exited');
    await helper.stop();
  });
});

describe('waitForCount', () => {
  it('keeps waiting while the count rises', async () => {
    let count = 0;
    expect(await waitForCount('webhooks', 3, async () => ++count, 50)).toBe(3);
  });

  it('gives up when the count stalls', async () => {
    await expect(waitForCount('webhooks', 3, async () => 2, 50)).rejects.toThrow('got 2 of 3 webhooks');
  });
});
