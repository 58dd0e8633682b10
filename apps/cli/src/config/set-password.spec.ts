import { describe, expect, it } from 'vitest';
import { putUser } from './set-password';

describe('putUser', () => {
  it.each([
    ['an empty file', '', 'basic_auth_users:\n  ann: $2b$x\n'],
    ['a file without users', 'basic_auth_users:\n', 'basic_auth_users:\n  ann: $2b$x\n'],
    ['a file that has the user', 'basic_auth_users:\n  ann: old\n', 'basic_auth_users:\n  ann: $2b$x\n'],
    [
      'a file with comments and other settings',
      '# Ours\nrate_limit:\n  burst: 5\nbasic_auth_users:\n  bob: b # Bob\n',
      '# Ours\nrate_limit:\n  burst: 5\nbasic_auth_users:\n  bob: b # Bob\n  ann: $2b$x\n',
    ],
    ['no alertmanager.yml', 'route:\n  receiver: a\n', null],
    ['no htpasswd file', 'ann:$2y$10$abc\n', null],
    ['no invalid YAML', 'basic_auth_users: {', null],
  ])('edits %s', (_, text, expected) => {
    expect(putUser(text, 'ann', '$2b$x')).toBe(expected);
  });
});
