import { describe, expect, it } from 'vitest';
import { type FailedRequest, listSurplus } from './failed-request';

function aRow(integration: string, changedAtMs: number, body: string): FailedRequest {
  const request = { messageId: 'a', body, totalBytes: body.length, isTruncated: false, isRedacted: false };
  return { groupId: 'g', integration, sequence: changedAtMs, request, changedAtMs };
}

describe('listSurplus', () => {
  it.each([
    [256, '{}'],
    [64, 'é'.repeat(32 * 1024)],
  ])('keeps %d rows, and drops the oldest of the integration that takes the most room', (count, body) => {
    const flood = Array.from({ length: count + 1 }, (_, index) => aRow('flood', index + 1, body));
    const surplus = listSurplus([...flood.toReversed(), aRow('rare', 0, body)]);
    expect(surplus.map(({ changedAtMs }) => changedAtMs)).toEqual([1, 2]);
  });
});
