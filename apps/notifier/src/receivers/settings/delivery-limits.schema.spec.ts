import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { describe, expect, it } from 'vitest';
import type { DeliverySettings } from '../delivery';
import { deliveryField, deliveryLimits } from './delivery-limits.schema';

function decode(text: string) {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error('expected YAML');
  return decodeDocument(parsed.document, deliveryLimits);
}

const full = `
max_in_flight: 4
rate_limit: { per_second: 0.5, burst: 3 }
timeout: 10s
retry_for: 2h
`;

const fullSettings: DeliverySettings = {
  maxInFlight: 4,
  rate: { perSecond: 0.5, burst: 3 },
  attemptTimeoutMs: 10_000,
  retryForMs: 7_200_000,
};

describe('configuration block `delivery`', () => {
  it.each<[string, string, DeliverySettings]>([
    ['every field', full, fullSettings],
    ['an empty block', '{}', {}],
    ['null', '', {}],
    ['one field', 'timeout: 5s', { attemptTimeoutMs: 5_000 }],
    ['`off`', 'rate_limit: off', { rate: null }],
    [
      '`burst`, by default the attempts of one second',
      'rate_limit: { per_second: 2.5 }',
      { rate: { perSecond: 2.5, burst: 3 } },
    ],
  ])('reads %s', (_, text, value) => expect(decode(text)).toEqual({ ok: true, value }));

  it.each([
    ['max_in_flight: 0', ['max_in_flight'], 'max_in_flight must be at least 1'],
    ['timeout: 0s', ['timeout'], 'timeout must be longer than 0s'],
    ['retry_for: soon', ['retry_for'], 'not a valid duration string: "soon"'],
    ['rate_limit: { burst: 3 }', ['rate_limit'], 'missing per_second in rate_limit'],
    ['rate_limit: { per_second: 0 }', ['rate_limit', 'per_second'], 'per_second must be a number greater than 0'],
    ['rate_limit: { per_second: .inf }', ['rate_limit', 'per_second'], 'per_second must be a number greater than 0'],
    ['rate_limit: { per_second: 1, burst: 0 }', ['rate_limit', 'burst'], 'burst must be at least 1'],
    ['retries: 3', ['retries'], 'unknown field "retries", expected max_in_flight, rate_limit, timeout, retry_for'],
  ])('rejects %s', (text, path, message) => {
    expect(decode(text)).toMatchObject({ ok: false, findings: [{ path, message }] });
  });

  it('reports all errors in one run', () => {
    const result = decode('timeout: 0s\nrate_limit: { per_second: -1, burst: 0 }');
    expect(result.ok ? [] : result.findings.map(({ message }) => message)).toEqual([
      'timeout must be longer than 0s',
      'per_second must be a number greater than 0',
      'burst must be at least 1',
    ]);
  });

  it('is printed as it was read', () => {
    expect(deliveryField.show(fullSettings)).toEqual({
      max_in_flight: 4,
      rate_limit: { per_second: 0.5, burst: 3 },
      timeout: '10s',
      retry_for: '2h',
    });
    expect(deliveryField.show({ rate: null })).toEqual({ rate_limit: 'off' });
    expect(deliveryField.show({})).toBeUndefined();
  });
});
