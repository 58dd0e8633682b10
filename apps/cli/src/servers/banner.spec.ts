import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { formatBanner } from './banner';

const FACTS = {
  version: '1.2.3',
  notifierUrl: 'http://localhost:9093',
  evaluatorUrl: 'http://127.0.0.1:8880',
  datasourceUrl: null,
  takesMetrics: true,
  program: 'bin/tocsin',
  restored: { alerts: 0, silences: 0 },
  isSet: (): boolean => false,
  state: 'data/',
};

const withFlag = (name: string) => formatBanner({ ...FACTS, isSet: (flag) => flag === name });

/** The arguments that a shell gives to the program of the first line that has this text. */
function pasted(text: string, part: string): string[] {
  const line = text.split('\n').find((one) => one.includes(part));
  return execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');
}

describe('banner', () => {
  it('shows version, state and addresses', () => {
    const text = formatBanner(FACTS);
    for (const fact of ['Tocsin 1.2.3', 'http://localhost:9093 ', 'http://127.0.0.1:8880 ', 'State: data/']) {
      expect(text).toContain(fact);
    }
  });

  it('shows the web UI first', () => {
    expect(formatBanner(FACTS).indexOf('Web UI     http://localhost:9093 ')).toBeLessThan(
      formatBanner(FACTS).indexOf('Evaluator'),
    );
    expect(formatBanner(FACTS)).toContain('Web UI');
  });

  it.each([
    ['http://localhost:9095', 'http://localhost:9095'],
    ['http://localhost:9093/alerts', 'http://localhost:9093/alerts'],
    ['https://localhost:9093', 'https://localhost:9093'],
    ['http://[::1]:9095', "'http://[::1]:9095'"],
  ])('says how commands find %s', (notifierUrl, written) => {
    expect(formatBanner(FACTS)).not.toContain('export');
    const text = formatBanner({ ...FACTS, notifierUrl });
    expect(text).toContain(`\n  export TOCSIN_NOTIFIER_URL=${written} TOCSIN_EVALUATOR_URL=http://127.0.0.1:8880\n`);
  });

  it('says that clients may need a password', () => {
    expect(formatBanner(FACTS)).not.toContain('--user');
    expect(withFlag('web.config.file')).toContain('curl may need --user');
  });

  it('prints commands that post a valid alert', () => {
    const id = expect.stringMatching(/^id=\d+/) as string;
    expect(pasted(formatBanner(FACTS), 'alert add')).toEqual([
      'bin/tocsin',
      'alert',
      'add',
      'HelloTocsin',
      'instance=my-machine',
      id,
    ]);
    const [body = '', url] = pasted(formatBanner(FACTS), 'api/v2/alerts').slice(-2);
    expect(url).toBe('http://localhost:9093/api/v2/alerts');
    expect(JSON.parse(body)).toMatchObject([{ labels: { alertname: 'HelloTocsin' } }]);
  });

  it.each(['alert add', 'api/v2/alerts'])('posts another alert each time that `%s` is pasted', async (part) => {
    const first = pasted(formatBanner(FACTS), part);
    // An older `date` of macOS knows only seconds.
    await expect.poll(() => pasted(formatBanner(FACTS), part)).not.toEqual(first);
  });

  it('prints a command that works with any path and port', () => {
    const words = pasted(
      formatBanner({ ...FACTS, program: "/al's files/tocsin", notifierUrl: 'http://[::1]:9094' }),
      'alert add',
    );
    expect([words[0], words.at(-1)]).toEqual(["/al's files/tocsin", '--notifier.url=http://[::1]:9094']);
  });

  it.each([
    [5, 1, 'Restored 5 alerts and 1 silence from the previous run.'],
    [1, 0, 'Restored 1 alert from the previous run.'],
    [0, 0, ''],
  ])('says that it restored %i alerts and %i silences', (alerts, silences, line) => {
    expect(formatBanner({ ...FACTS, restored: { alerts, silences } }).split('\n')[2]).toBe(line);
  });

  it('names the demo', () => expect(formatBanner(FACTS)).toContain('bin/tocsin demo\n'));

  it("promises nothing of the example files if it reads the user's", () => {
    expect(withFlag('config.file')).not.toContain('HelloTocsin');
    expect(withFlag('evaluator.config.file')).not.toContain('QueueTooLong');
  });

  it('prints a command that pushes a metric, unless rules are evaluated elsewhere', () => {
    const command = "echo 'queue_length 120' | curl --data-binary @- http://127.0.0.1:8880/metrics/job/demo\n";
    expect(formatBanner(FACTS)).toContain(command);
    const withDatasource = formatBanner({
      ...FACTS,
      datasourceUrl: 'http://me:secret@a:9090, http://me:secret@b:9090',
    });
    expect(withDatasource).not.toContain('queue_length');
    expect(withDatasource).toContain('evaluates rules on http://me:xxxxx@a:9090, http://me:xxxxx@b:9090');
    expect(formatBanner({ ...FACTS, takesMetrics: false })).toContain('no datasource configured');
  });
});
