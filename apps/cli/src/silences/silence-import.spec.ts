import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { getUserName } from '../command-line/arguments';
import { FakeServer } from '../testing/fake-server';

const silence = (id: string) => ({
  id,
  status: { state: 'active' },
  updatedAt: '2026-01-01T00:00:00.000Z',
  startsAt: '2026-01-01T00:00:00.000Z',
  endsAt: '2999-01-01T00:00:00.000Z',
  createdBy: 'me',
  comment: id,
  matchers: [{ name: 'alertname', value: 'X', isRegex: false, isEqual: true }],
});

let folder: string;
let notifier: FakeServer;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-import-'));
  notifier = await FakeServer.start('"silence not found"');
});
afterEach(() => {
  notifier.stop();
  rmSync(folder, { recursive: true });
});

function fileWith(text: string): string {
  const file = join(folder, 'silences.json');
  writeFileSync(file, text);
  return file;
}

describe('tocsin silence import', () => {
  it('updates the silences that exist, and creates the others', async () => {
    const file = fileWith(JSON.stringify([silence('known'), silence('unknown')]));
    notifier.responses = {
      'GET /api/v2/silences': [silence('known')],
      [`POST /api/v2/silences?${new URLSearchParams({ changedBy: getUserName() })}`]: { silenceID: 'known' },
      'POST /api/v2/silences': { silenceID: 'new' },
    };
    expect(await notifier.tocsin('silence', 'import', file)).toEqual({ code: 0, out: 'known\nnew\n', err: '' });
    const sent = notifier.requests.slice(1).map(({ body }) => JSON.parse(body) as Record<string, unknown>);
    expect(sent.map(({ id, comment }) => [id, comment])).toEqual([
      ['known', 'known'],
      [undefined, 'unknown'],
    ]);
    expect(sent[1]).toEqual({
      startsAt: '2026-01-01T00:00:00.000Z',
      endsAt: '2999-01-01T00:00:00.000Z',
      createdBy: 'me',
      comment: 'unknown',
      matchers: [{ name: 'alertname', value: 'X', isRegex: false, isEqual: true }],
    });
  });

  it('continues with other silences if one fails', async () => {
    notifier.responses = { 'GET /api/v2/silences': [silence('a')], 'POST /api/v2/silences': { silenceID: 'new' } };
    expect(await notifier.tocsin('silence', 'import', fileWith(JSON.stringify([silence('a'), silence('b')])))).toEqual({
      code: 1,
      out: 'new\n',
      err: `tocsin: error: a: ${notifier.url}: 404: silence not found\n`,
    });
  });

  it.each(['ID  Matchers', '{}', '[null]', '[{"comment":"x"}]'])('rejects %s', async (text) => {
    const file = fileWith(text);
    expect(await notifier.tocsin('silence', 'import', file)).toEqual({
      code: 1,
      out: '',
      err: `tocsin: error: ${file}: expected the output of 'tocsin silence list --output=json'\n`,
    });
    expect(notifier.requests).toEqual([]);
  });

  it('reports a file that cannot be read', async () => {
    const { code, err } = await notifier.tocsin('silence', 'import', join(folder, 'none'));
    expect([code, err]).toEqual([1, expect.stringMatching(/^tocsin: error: cannot read .*none: no such file/)]);
  });
});
