import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { hideTargetSecrets, hideWarningSecretsInStream } from './reported-secrets';

describe('hideTargetSecrets', () => {
  it('hides a token in the URLs, error, and discovered labels of active and dropped targets', () => {
    const toResponse = (inUrl: string, inLabel: string) => {
      const url = `http://db:9100/metrics?token=${inUrl}`;
      const discoveredLabels = { __param_token: inLabel, job: 'db' };
      const active = { discoveredLabels, labels: { key: 'a' }, scrapeUrl: url, globalUrl: url, lastError: `"${url}"` };
      return JSON.stringify({ data: { activeTargets: [active], droppedTargets: [{ discoveredLabels }] } });
    };
    expect(runToCompletion(hideTargetSecrets(toResponse('abc', 'abc')))).toBe(toResponse('xxxxx', '<secret>'));
  });
});

describe('hideWarningSecretsInStream', () => {
  const data = { instance: 'http://é/?key=label', warnings: 'a label' };
  const warnings = ['a ["b"]', 'remote_read: Post "http://db/read?token=abc": EOF'];

  it.each([
    ['after', { data, warnings }, 0],
    ['before', { warnings, data }, 0],
    ['indented after', { data, warnings }, 2],
  ])('changes only the warnings %s the data, wherever the chunks end', async (_, response, indent) => {
    const bytes = Buffer.from(JSON.stringify(response, null, indent));
    const chunks = Readable.from(Array.from(bytes, (byte) => Buffer.of(byte)));
    expect(await text(hideWarningSecretsInStream(chunks))).toBe(bytes.toString().replace('abc', 'xxxxx'));
  });
});
