import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nullLog, createFailureLog, createLoggedAttempt, describeError } from './log';
import { createLogger, type LoggerOptions } from './logger';
import type { CallSite } from './stack';

function lines(options: Partial<LoggerOptions>, use: (log: ReturnType<typeof createLogger>) => void): string[] {
  const written: string[] = [];
  use(createLogger({ level: 'debug', format: 'logfmt', write: (line) => written.push(line), ...options }));
  return written;
}

describe('createLogger', () => {
  it('writes the format of Alertmanager', () => {
    const [line] = lines({}, (log) => log.info('Listening on', { address: '127.0.0.1:9093', http2: true, workers: 3 }));
    expect(line).toMatch(
      /^time=\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z level=INFO source=log\.spec\.ts:\d+ msg="Listening on" address=127\.0\.0\.1:9093 http2=true workers=3\n$/,
    );
  });

  it.each([
    ['a plain word', 'word', 'word'],
    ['blanks', 'a b', '"a b"'],
    ['quotes', 'a"b', '"a\\"b"'],
    ['an equals sign', 'a=b', '"a=b"'],
    ['a line break, which could start a forged line', 'a\nlevel=ERROR', '"a\\nlevel=ERROR"'],
    ['nothing', '', '""'],
    ['a list', ['a', 1], '"[\\"a\\",1]"'],
    ['an error with its cause', new Error('outer', { cause: new Error('inner') }), '"outer: inner"'],
  ])('writes %s', (_, value, text) => {
    expect(lines({}, (log) => log.info('m', { value }))[0]).toContain(` msg=m value=${text}\n`);
  });

  it('writes nothing below its level', () => {
    const written = lines({ level: 'warn' }, (log) => {
      log.debug('d');
      log.info('i');
      log.warn('w');
      log.error('e');
    });
    expect(written.map((line) => / level=(\w+) source=\S+ msg=(\w)/.exec(line)?.slice(1))).toEqual([
      ['WARN', 'w'],
      ['ERROR', 'e'],
    ]);
  });

  it('writes JSON', () => {
    const [line = ''] = lines({ format: 'json' }, (log) => log.error('Broken', { err: new Error('why'), n: 1 }));
    expect(JSON.parse(line)).toEqual({
      time: expect.any(String),
      level: 'ERROR',
      source: expect.stringMatching(/^log\.spec\.ts:\d+$/),
      msg: 'Broken',
      err: 'why',
      n: 1,
    });
  });

  it('uses `sourceOf` for positions', () => {
    const sourceOf = ({ file, line }: CallSite) => `${file.replace('.spec', '')} line ${String(line).length}`;
    const [line] = lines({ sourceOf }, (log) => log.child({}).info('m'));
    expect(line).toMatch(/ source="log\.ts line [23]" /);
  });

  it('adds the fields of a child to every line', () => {
    const [line] = lines({}, (log) => log.child({ app: 'notifier' }).child({ part: 'x' }).info('m', { n: 1 }));
    expect(line).toContain(' msg=m app=notifier part=x n=1\n');
  });
});

describe('an error in the log', () => {
  const createBug = (message = 'x is undefined') => new TypeError(message);
  const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });

  it.each([
    ['a bug', createBug(), /stack="TypeError\\nat createBug \(/],
    [
      'a wrapped bug',
      new Error('a', { cause: createBug() }),
      /stack="Error\\nat .*caused by TypeError\\nat createBug /,
    ],
    ['a bug with a cause', new TypeError('a', { cause: refused }), /stack="TypeError\\nat .*caused by Error\\nat /],
  ])('has a stack for %s', (_, err, stack) => {
    expect(lines({}, (log) => log.error('m', { err }))[0]).toMatch(stack);
    expect(lines({}, (log) => createFailureLog(log).failed('m', err))[0]).toMatch(stack);
  });

  it.each([refused, new TypeError('fetch failed', { cause: refused }), new SyntaxError('bad JSON'), 'text'])(
    'has no stack for %s',
    (err) => expect(lines({}, (log) => log.error('m', { err }))[0]).not.toContain('stack='),
  );

  it.each([createBug('bad\n    at s3cret'), { body: 's3cret' }])('is redacted: %j', (err) => {
    const redact = (text: string) => text.replace('bad\n    at s3cret', '');
    expect(lines({ redact }, (log) => log.error('m', { err }))[0]).not.toContain('s3cret');
  });

  it('appears for at most five subjects a minute, and then says how often it was left out', () => {
    const now = vi.spyOn(Date, 'now').mockReturnValue(0);
    onTestFinished(() => now.mockRestore());
    const err = createBug();
    const written = lines({}, (log) => {
      for (const rule of ['a', 'a', 'b', 'c', 'd', 'e', 'f', 'g']) log.error('m', { rule, err });
      log.error('m', { rule: 'other', err: createBug() });
      now.mockReturnValue(60_000);
      log.error('m', { rule: 'a', err });
    });
    const summaries = written.map((line) => line.match(/(?<=rule=|omitted=)\w+/g)?.join(' '));
    expect(summaries).toEqual(['a', 'b 1', 'c', 'd', 'e', 'other', 'a 2']);
  });

  it('names the caller of a helper as its source', async () => {
    const written: string[] = [];
    const log = createLogger({ level: 'info', format: 'logfmt', write: (line) => written.push(line) });
    const failure = createFailureLog(log);
    failure.failed('Broken', refused);
    failure.recovered('Works');
    await createLoggedAttempt(log, 'Broken', 'Works')(() => Promise.reject(refused));
    expect(written.map((line) => /source=([^:]+)/.exec(line)?.[1])).toEqual(Array(3).fill('log.spec.ts'));
  });
});

describe('describeError', () => {
  it.each([
    [new Error('a'), 'a'],
    [new Error('a', { cause: new Error('b', { cause: 'c' }) }), 'a: b: c'],
    [new TypeError(), 'TypeError'],
    [new AggregateError([new Error('connect ECONNREFUSED ::1:1'), new Error('b')]), 'connect ECONNREFUSED ::1:1'],
    ['text', 'text'],
    [undefined, 'undefined'],
    [new Error('no', { cause: new Response(null, { status: 404 }) }), 'no: status 404'],
    [new Error('no', { cause: { body: { access_token: 'secret' } } }), 'no'],
    [new Error('no', { cause: [{ scheme: 'bearer' }] }), 'no'],
    [{ message: 'not an instance of Error' }, 'not an instance of Error'],
    [{ code: 1 }, 'unknown error'],
  ])('describeError(%s)', (error, text) => expect(describeError(error)).toBe(text));

  it('ends for an error that is its own cause', () => {
    const error = new Error('no');
    error.cause = error;
    expect(describeError(error)).toMatch(/^no(?:: no){10}$/);
  });
});

describe('createFailureLog', () => {
  it('logs a failure when its reason changes, and its end', () => {
    const error = vi.fn();
    const info = vi.fn();
    const failure = createFailureLog({ ...nullLog, error, info });
    failure.recovered('Works');
    for (const reason of ['offline', 'offline', 'full', 'full', 'offline'])
      failure.failed('Broken', new Error(reason), { n: 1 });
    failure.recovered('Works');
    failure.recovered('Works');
    failure.failed('Broken', new Error('offline'));
    expect(error.mock.calls.map(([, { err }]) => err as string)).toEqual(['offline', 'full', 'offline', 'offline']);
    expect(info.mock.calls).toEqual([['Works', undefined, expect.anything()]]);
  });
});
