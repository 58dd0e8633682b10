import { type Log, nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HttpTargets } from './http-targets.client';

const GROUPS = '[{"targets": ["a:1", "b:2"], "labels": {"__meta_zone": "x"}}, {"targets": ["c"]}]';

let peer: HttpPeer;
let targets: HttpTargets;
let errors: unknown[];

beforeEach(async () => {
  peer = await HttpPeer.start();
  errors = [];
  const log: Log = { ...nullLog, child: () => log, error: (_, fields) => void errors.push(fields?.['err']) };
  const url = `${peer.origin()}/targets?token=secret`;
  targets = new HttpTargets(
    { kind: 'http', url, refreshIntervalMs: 30_000, http: DEFAULT_HTTP_CONFIG, revision: '' },
    { clock: machineClock, userAgent: 'test', environment: {} },
    log,
  );
});

afterEach(async () => {
  targets.watch()();
  await peer.stop();
});

function answer(body: string, type = 'application/json', status = 200): void {
  peer.answer = (_, response) => response.writeHead(status, { 'content-type': type }).end(body);
}

describe('HttpTargets', () => {
  it('asks a server for groups of targets', async () => {
    answer(GROUPS, 'application/json; charset=utf-8');
    const __meta_url = `${peer.origin()}/targets?token=secret`;
    expect(await targets.find()).toEqual([
      { targets: [{ __address__: 'a:1' }, { __address__: 'b:2' }], labels: { __meta_zone: 'x', __meta_url } },
      { targets: [{ __address__: 'c' }], labels: { __meta_url } },
    ]);
    expect(peer.only.headers).toMatchObject({
      accept: 'application/json',
      'x-prometheus-refresh-interval-seconds': '30',
    });
  });

  it.each([
    ['another status', GROUPS, 'application/json', 201, 'server returned HTTP status 201'],
    ['another type', GROUPS, 'text/plain', 200, 'unsupported content type "text/plain"'],
    ['another charset', GROUPS, 'application/json; charset=latin1', 200, /^unsupported content type/],
    ['no JSON', '- targets: [a]', 'application/json', 200, /^not valid JSON: /],
    ['other fields', '[{"target": ["a"]}]', 'application/json', 200, '[0].target: unknown field'],
    [
      'a number as a label',
      '[{"labels": {"a": 1}}]',
      'application/json',
      200,
      '[0].labels.a: expected a string, got a number',
    ],
    ['null as a group', '[null]', 'application/json', 200, /^\[0\]: expected an object/],
  ])('keeps the last groups after a response with %s', async (_, body, type, status, error) => {
    answer(GROUPS);
    const before = await targets.find();
    expect(targets.hasFailed).toBe(false);
    answer(body, type, status);
    expect(await targets.find()).toEqual(before);
    expect(targets.hasFailed).toBe(true);
    expect(errors).toEqual([typeof error === 'string' ? error : expect.stringMatching(error)]);
  });

  it('accepts an empty list and null', async () => {
    for (const body of ['[]', 'null']) {
      answer(GROUPS);
      await targets.find();
      answer(body);
      expect(await targets.find()).toEqual([]);
    }
    expect(errors).toEqual([]);
  });
});
