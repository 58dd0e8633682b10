import { describe, expect, it } from 'vitest';
import { toCode } from './markdown';

describe('toCode', () => {
  it('keeps a text with backticks and empty lines inside its code span', () => {
    expect(toCode('see `df`\r\n\r\n@everyone')).toBe("`see 'df' @everyone`");
  });
});
