import { type Silence } from '@tocsin/api/silences';
import { userInfo } from 'node:os';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseSilenceArguments } from './silences';
import { FakeServer } from '../testing/fake-server';
import { useTimeZone } from '../testing/time-zone';
import { parseCommandLine } from '../testing/parse-command-line';

useTimeZone('UTC');

const nowMs = Date.UTC(2026, 0, 1);
/** The query parameter that says who changes a silence. */
const changedBy = `?${new URLSearchParams({ changedBy: userInfo().username })}`;

function silence(...argv: string[]) {
  const { flags, args } = parseCommandLine('silence add', argv);
  return parseSilenceArguments(flags, args, nowMs, 'me');
}

describe('parseSilenceArguments', () => {
  it('reads matchers, times and texts', () => {
    const argv = [
      'Disk full',
      'a!=b',
      'c=~"x y.*"',
      'd!~z',
      '-c',
      'why',
      '-d2h',
      '--annotation',
      'ticket=A-1',
      '-ayou',
    ];
    expect(silence(...argv)).toEqual({
      matchers: [
        { name: 'alertname', value: 'Disk full', isRegex: false, isEqual: true },
        { name: 'a', value: 'b', isRegex: false, isEqual: false },
        { name: 'c', value: 'x y.*', isRegex: true, isEqual: true },
        { name: 'd', value: 'z', isRegex: true, isEqual: false },
      ],
      startsAt: '2026-01-01T00:00:00.000Z',
      endsAt: '2026-01-01T02:00:00.000Z',
      createdBy: 'you',
      comment: 'why',
      annotations: { ticket: 'A-1' },
    });
  });

  it.each<[string, string[], Record<string, string>]>([
    ['duration and author by default', ['a=b', '-cx'], { endsAt: '2026-01-01T01:00:00.000Z', createdBy: 'me' }],
    [
      'a start and a duration',
      ['a=b', '-cx', '--start=2026-01-02T00:00:00+01:00', '-d1d'],
      { startsAt: '2026-01-01T23:00:00.000Z', endsAt: '2026-01-02T23:00:00.000Z' },
    ],
    ['an end', ['a=b', '-cx', '--end=2026-02-01T00:00:00Z'], { endsAt: '2026-02-01T00:00:00.000Z' }],
    ['no comment with --no-require-comment', ['a=b', '--no-require-comment'], { comment: '' }],
  ])('reads %s', (_, argv, expected) => expect(silence(...argv)).toMatchObject(expected));

  it.each<[string[], string]>([
    [['X', 'a'], 'matcher 2, "a": bad matcher format: a'],
    [
      ['a=~[', '-cx'],
      'matcher 1, "a=~[": error parsing regexp: missing closing ]: `[)$`; expected name=value, name!=value, name=~regex or name!~regex',
    ],
    [['!~x', '-cx'], 'matcher 1, "!~x": '],
    [['{a="b"}', '-cx'], 'matcher 1, "{a=\\"b\\"}": unexpected open or close brace'],
    [['X', 'a', '-cx'], 'matcher 2, "a": bad matcher format: a; expected name=value'],
    [['X', '-cx', '--annotation=a'], 'annotations must be specified as name=value pairs: a'],
    [['X'], 'comment required: --comment=TEXT (or --no-require-comment)'],
    [['X', '-cx', '-d0'], 'silence duration must be greater than 0'],
    [['X', '-cx', '--end=2025-01-01T00:00:00Z'], 'silence cannot start after it ends'],
    [
      ['X', '-cx', '--start=now'],
      "--start: expected a time such as '2026-01-31 12:00' or 2026-01-31T12:00:00Z, got 'now'",
    ],
    [['X', '-cx', '--start=2026-99-01T00:00:00Z'], '--start: expected a time such as'],
    [['X', '-cx', '--annotation=a=~b'], 'annotations must be specified as name=value pairs: a=~b'],
  ])('rejects %j', (argv, message) => expect(() => silence(...argv)).toThrow(message));
});

const hourMs = 3_600_000;

function apiSilence(id: string, endsInMs: number, overrides: Partial<Silence> = {}): Silence {
  const at = (ms: number) => new Date(Date.now() + ms).toISOString();
  return {
    id,
    status: { state: 'active' },
    updatedAt: at(-hourMs),
    startsAt: at(-hourMs),
    endsAt: at(endsInMs),
    createdBy: 'me',
    comment: 'because\nof it',
    matchers: [
      { name: 'alertname', value: 'X', isRegex: false, isEqual: true },
      { name: 'a', value: 'b.*', isRegex: true, isEqual: false },
    ],
    ...overrides,
  };
}

let notifier: FakeServer;
beforeEach(async () => (notifier = await FakeServer.start('"silence not found"')));
afterEach(() => notifier.stop());

const tocsin = (...argv: string[]) => notifier.tocsin(...argv);

describe('tocsin silence add', () => {
  it('prints the id', async () => {
    notifier.responses = { 'POST /api/v2/silences': { silenceID: 'new' } };
    expect(await tocsin('silence', 'add', 'X', '-c', 'why')).toEqual({ code: 0, out: 'new\n', err: '' });
    expect(JSON.parse(notifier.requests[0]!.body)).toMatchObject({ comment: 'why', createdBy: userInfo().username });
  });

  it('prints warnings of the notifier', async () => {
    notifier.responses = { 'POST /api/v2/silences': { silenceID: 'new', warnings: ['no alert can match'] } };
    expect(await tocsin('silence', 'add', 'X', '-c', 'why')).toEqual({
      code: 0,
      out: 'new\n',
      err: 'tocsin: warning: no alert can match\n',
    });
  });

  it('prints the error of the notifier', async () => {
    notifier.responses = {};
    expect(await tocsin('silence', 'add', 'X', '-c', 'why')).toMatchObject({
      code: 1,
      err: `tocsin: error: ${notifier.url}: 404: silence not found\n`,
    });
  });
});

describe('tocsin silence list', () => {
  it('sends matchers as filters and lists the first to expire first', async () => {
    const query = new URLSearchParams([
      ['filter', 'alertname="X"'],
      ['filter', 'a!~"b.*"'],
      ['expired', 'false'],
    ]).toString();
    const later = apiSilence('later', 2 * hourMs);
    notifier.responses = {
      [`GET /api/v2/silences?${query}`]: [later, apiSilence('soon', hourMs), apiSilence('expired', -5)],
    };
    const { code, out } = await tocsin('silence', 'query', 'X', 'a!~b.*');
    const [head, first, second, ...rest] = out.split('\n');
    expect([code, rest]).toEqual([0, ['']]);
    expect(head).toMatch(/^ID {5}MATCHERS +STATE +FROM +UNTIL +BY {2}COMMENT$/);
    expect(first).toMatch(
      /^soon {3}alertname="X" a!~"b\.\*" {2}active {2}(\w{3} \d{4}-\d\d-\d\d \d\d:\d\d UTC {2}){2}me {2}because of it$/,
    );
    expect(second).toContain('later');
  });

  it('shows that the next window of a series is pending, and its schedule', async () => {
    const times = { startsAt: '2100-01-12T01:00:00Z', endsAt: '2100-01-12T03:00:00Z' };
    const annotations = { tocsin_repeat: '0 2 * * tue', tocsin_repeat_location: 'Europe/Berlin' };
    const silences = [{ ...apiSilence('a', hourMs), ...times, annotations }];
    notifier.responses = { 'GET /api/v2/silences?expired=false': silences };
    const { out } = await tocsin('silence', 'query');
    expect(out).toContain(
      'pending  Tue 2100-01-12 01:00 UTC  Tue 2100-01-12 03:00 UTC  "0 2 * * tue" in Europe/Berlin',
    );
  });

  it('adds a column for the login if a silence has one', async () => {
    notifier.responses = { 'GET /api/v2/silences?expired=false': [{ ...apiSilence('a', hourMs), login: 'ops' }] };
    const { out } = await tocsin('silence', 'query', '--created-by=me');
    expect(out).toMatch(/BY {2}LOGIN +COMMENT\n.* me +ops +because of it\n$/);
  });

  it.each<[string[], string]>([
    [['silence', '-q'], 'soon\nlater\n'],
    [['silence', 'query', '-q', '--within=90m'], 'soon\n'],
    [['silence', 'query', '-q', '--created-by=you'], 'later\n'],
    [['silence', 'query', '-q', '--id=soon'], 'soon\n'],
    [['silence', 'query', '-q', '--expired'], 'expiredEarlier\nexpired\n'],
    [['silence', 'query', '-q', '--expired', '--within=1h'], 'expired\n'],
  ])('%j', async (argv, expected) => {
    const all = [
      apiSilence('expired', -5),
      apiSilence('expiredEarlier', -2 * hourMs),
      apiSilence('later', 2 * hourMs, { createdBy: 'you' }),
      apiSilence('soon', hourMs),
    ];
    notifier.responses = {
      'GET /api/v2/silences?expired=false': all,
      'GET /api/v2/silences?active=false&pending=false': all,
    };
    expect(await tocsin(...argv)).toEqual({ code: 0, out: expected, err: '' });
  });

  it('prints JSON', async () => {
    const all = [apiSilence('x', hourMs)];
    notifier.responses = { 'GET /api/v2/silences?expired=false': all };
    expect(JSON.parse((await tocsin('silence', '-o', 'json')).out)).toEqual(all);
  });
});

describe('tocsin silence update', () => {
  it('changes only what flags are set for, and prints the new id', async () => {
    const known = apiSilence('x', hourMs, { annotations: { a: '1' }, startsAt: '2026-01-01T00:00:00.000Z' });
    notifier.responses = { 'GET /api/v2/silence/x': known, [`POST /api/v2/silences${changedBy}`]: { silenceID: 'y' } };
    expect(await tocsin('silence', 'update', 'x', '-q', '-d', '3h', '-c', 'new')).toEqual({
      code: 0,
      out: 'y\n',
      err: '',
    });
    const { status: _, updatedAt: __, ...body } = known;
    expect(JSON.parse(notifier.requests[1]!.body)).toEqual({
      ...body,
      endsAt: '2026-01-01T03:00:00.000Z',
      comment: 'new',
    });
  });

  it('keeps start and comment by default', async () => {
    const known = apiSilence('x', hourMs);
    notifier.responses = { 'GET /api/v2/silence/x': known, [`POST /api/v2/silences${changedBy}`]: { silenceID: 'x' } };
    await tocsin('silence', 'update', 'x', '--end=2999-01-01T00:00:00Z');
    const { status: _, updatedAt: __, ...body } = known;
    expect(JSON.parse(notifier.requests[1]!.body)).toEqual({ ...body, endsAt: '2999-01-01T00:00:00.000Z' });
  });
});

describe('tocsin silence expire', () => {
  it('continues with other silences if one fails', async () => {
    notifier.responses = {
      [`DELETE /api/v2/silence/a${changedBy}`]: '',
      [`DELETE /api/v2/silence/c${changedBy}`]: '',
    };
    expect(await tocsin('silence', 'expire', 'a', 'b', 'c')).toEqual({
      code: 1,
      out: '',
      err: `tocsin: error: b: ${notifier.url}: 404: silence not found\n`,
    });
    expect(notifier.requests.map(({ call }) => call)).toEqual(
      ['a', 'b', 'c'].map((id) => `DELETE /api/v2/silence/${id}${changedBy}`),
    );
  });

  it('requires an id', async () => {
    expect(await tocsin('silence', 'expire')).toMatchObject({ code: 1, err: expect.stringContaining('ID…') as string });
  });
});
