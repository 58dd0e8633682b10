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
      '--http.shutdownDelay=1s',
      '--nope',
    );
    expect(code).toBe(1);
    expect(err).not.toContain('hidden');
    expect(err.trim().split('\n')).toEqual([
      expect.stringContaining("'-remoteRead.url': not needed"),
      expect.stringContaining('basic_auth under remote_write'),
      expect.stringContaining('TOCSIN_'),
      expect.stringContaining('global.external_labels'),
      expect.stringContaining("'--http.shutdownDelay': not needed"),
      expect.stringContaining("'--nope', try --help"),
    ]);
  });

  it('is told to name the evaluator if it has no command', async () => {
    expect((await tocsin('--rule=a.yml', '--datasource.url=http://vm')).err).toContain('tocsin evaluator');
  });

  it.each([
    ['-rule=a/*.yml,b.yaml,/c', 'rule.file', ['a/*.yml', 'b.yaml', '/c']],
    ['-rule=a,b.yml', 'rule.file', ['a,b.yml']],
    ['-rule={a.yml,b.yml},c.yml', 'rule.file', ['{a.yml,b.yml}', 'c.yml']],
    ['-notifier.url=http://a/,https://u:p,q@b/', 'notifier.url', ['http://a/', 'https://u:p,q@b/']],
  ])('may have a list, as in %s', (flag, name, values) => {
    expect(parseCommandLine('evaluator', [flag]).flags.texts(name)).toEqual(values);
  });

  it.each([
    ['--remoteWrite.url=https://[::1]:8428/prometheus', 'https://[::1]:8428/prometheus/api/v1/write'],
    ['--remoteWrite.url=http://vm/my-prometheus/', 'http://vm/my-prometheus/'],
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
