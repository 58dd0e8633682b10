import { describe, expect, it } from 'vitest';
import { tocsin } from '../testing/fake-server';
import { parseCommandLine } from '../testing/parse-command-line';

describe('a command line of vmalert', () => {
  it('gets advice for all its unknown flags, without their values', async () => {
    const flags = '--rule=a.yml -remoteRead.url http://vm --remoteWrite.basicAuth.password=hidden --envflag.enable';
    const { code, err } = await tocsin(
      'evaluator',
      ...flags.split(' '),
      '--external.label=a=b',
      '--external.label=c=d',
      '--nope',
    );
    expect(code).toBe(1);
    expect(err).not.toContain('hidden');
    expect(err.trim().split('\n')).toEqual([
      expect.stringContaining("'-remoteRead.url': not needed"),
      expect.stringContaining('basic_auth under remote_write'),
      expect.stringContaining('TOCSIN_'),
      expect.stringContaining('global.external_labels'),
      expect.stringContaining("'--nope', try --help"),
    ]);
  });

  it('is told to name the evaluator if it has no command', async () => {
    expect((await tocsin('--rule=a.yml', '--datasource.url=http://vm')).err).toContain('tocsin evaluator');
  });

  it.each([
    ['--remoteWrite.url=http://vm:8428', 'http://vm:8428/api/v1/write'],
    ['-remoteWrite.url=http://u:p@vm:8428/?extra_label=a=b', 'http://u:p@vm:8428/api/v1/write?extra_label=a=b'],
    ['--remoteWrite.url=http://vm/insert/0/prometheus/', 'http://vm/insert/0/prometheus/api/v1/write'],
    ['--remoteWrite.url=http://vm/api/v1/write', 'http://vm/api/v1/write'],
    ['--remoteWrite.url=http://mimir/api/v1/push', 'http://mimir/api/v1/push'],
    ['--remote-write.url=http://vm:8428', 'http://vm:8428'],
  ])('with %s writes to %s', (flag, url) => {
    expect(parseCommandLine('evaluator', [flag]).flags.texts('remote-write.url')).toEqual([url]);
  });
});
