import { describe, expect, it } from 'vitest';
import { encodeLabelName, encodePathSegment } from './path-segment';

describe('encodePathSegment', () => {
  it.each(['', '.', '..', '..;', 'a/b', 'a\\b', 'a?', 'a#', '%2e%2e', 'a b', 'a\r\n', 'a\0'])('rejects %j', (text) => {
    expect(() => encodePathSegment(text)).toThrow('not-found');
  });
});

describe('encodeLabelName', () => {
  it.each([
    ['__name__', '__name__'],
    ['service.name', 'service.name'],
    ['é', '%C3%A9'],
    ['U__a_2f_b', 'U__a_2f_b'],
    ['k8s.io/part_of', 'U__k8s_2e_io_2f_part__of'],
    ['%2F🔥', 'U___25_2F_1f525_'],
  ])('encodes %s as %s', (name, segment) => expect(encodeLabelName(name)).toBe(segment));
});
