import { existsSync } from 'node:fs';
import type { TimelineEvent } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterEach(() => started.stopAll());

describe('tocsin timeline --follow', () => {
  it('prints each event once, continues at its cursor, and warns of a gap', async () => {
    const { url } = await started.add(
      startNotifier({ config: '{ route: { receiver: db }, receivers: [{ name: db }] }' }),
    );
    const directory = await started.add(new TempDirectory());
    const args = [
      'timeline',
      '--follow',
      '--output=json',
      '--kind=received',
      `--notifier.url=${url}`,
      `--cursor-file=${directory.file('cursor')}`,
    ];
    const follow = () => started.add(RunningProcess.spawn({ command: PROGRAM, args }));
    const fire = (alertname: string) =>
      fetch(`${url}/api/v2/alerts`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify([{ labels: { alertname } }]),
      });
    const readUntil = async (follower: RunningProcess, name: string): Promise<string[]> => {
      await waitFor(name, () => follower.output.includes(`firing: ${name}`) && existsSync(directory.file('cursor')));
      const lines = follower.output.split('\n').filter((line) => line.startsWith('{'));
      return lines.map((line) => (JSON.parse(line) as TimelineEvent).message);
    };

    await fire('A');
    const first = await follow();
    expect(await readUntil(first, 'A')).toEqual(['firing: A']);
    await first.kill();

    await fire('B');
    const second = await follow();
    await readUntil(second, 'B');
    await fire('C');
    expect(await readUntil(second, 'C')).toEqual(['firing: B', 'firing: C']);
    expect(second.output).not.toContain('Warning');
    await second.kill();

    directory.write('cursor', '000000000000');
    const third = await follow();
    expect(await readUntil(third, 'C')).toHaveLength(3);
    expect(third.output).toContain('events may be missing');
  });
});
