import { describe, expect, it } from 'vitest';
import { findMissingRule } from './needed-commands';

describe('findMissingRule', () => {
  it.each([
    ["NOPERM this user has no permissions to run the 'xadd' command", '+xadd'],
    ["NOPERM User tocsin has no permissions to run the 'xadd' command", '+xadd'],
    ["ERR unknown command 'xadd', with args beginning with: 'a'", '+xadd'],
    ['NOPERM this user has no permissions to access one of the keys used as arguments', '~{tocsin}:*'],
    ['NOPERM No permissions to access a key', '~{tocsin}:*'],
    ['NOPERM this user has no permissions to access one of the channels used as arguments', '&{tocsin}:*'],
    ['NOPERM No permissions to access a channel', '&{tocsin}:*'],
  ])('%s', (reason, rule) => {
    expect(findMissingRule('xadd', reason, 'tocsin')).toBe(rule);
  });
});
