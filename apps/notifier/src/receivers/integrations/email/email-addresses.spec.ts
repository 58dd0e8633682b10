import { describe, expect, it } from 'vitest';
import { parseAddresses } from './email-addresses';

describe('parseAddresses', () => {
  it.each([
    ['one address', 'a@example.org', [['', 'a@example.org']]],
    ['several addresses', 'a@x.org, b@x.org,c@x.org', ['a', 'b', 'c'].map((name) => ['', `${name}@x.org`])],
    ['an address with white space around it', ' a@x.org\n', [['', 'a@x.org']]],
    ['a display name', 'On Call <a@x.org>', [['On Call', 'a@x.org']]],
    ['a display name with dots', 'J. R. Smith <a@x.org>', [['J. R. Smith', 'a@x.org']]],
    ['a quoted display name', '"Smith, \\"Joe\\"" <a@x.org>', [['Smith, "Joe"', 'a@x.org']]],
    ['a display name in UTF-8', 'Jürgen <a@x.org>', [['Jürgen', 'a@x.org']]],
    ['a comment after a name', 'Alerts (prod) <a@x.org>', [['Alerts (prod)', 'a@x.org']]],
    ['comments within a name', '(eu) Ops (a\r\nb) team <a@x.org>', [['(eu) Ops (a b) team', 'a@x.org']]],
    ['an address in angle brackets', '<a@x.org>', [['', 'a@x.org']]],
    [
      'comments',
      'a@x.org (Joe (the one)), (x) b@x.org',
      [
        ['', 'a@x.org'],
        ['', 'b@x.org'],
      ],
    ],
    [
      'a group',
      'Ops: a@x.org, B <b@x.org>;, c@x.org',
      [
        ['', 'a@x.org'],
        ['B', 'b@x.org'],
        ['', 'c@x.org'],
      ],
    ],
    [
      'empty elements',
      ',a@x.org,,b@x.org,',
      [
        ['', 'a@x.org'],
        ['', 'b@x.org'],
      ],
    ],
    [
      'addresses separated by semicolons',
      'a@x.org; B <b@x.org>;',
      [
        ['', 'a@x.org'],
        ['B', 'b@x.org'],
      ],
    ],
    [
      'display names with commas',
      'Alarms, Inc, Ltd <a@x.org>, b@x.org, C, D <c@x.org>',
      [
        ['Alarms, Inc, Ltd', 'a@x.org'],
        ['', 'b@x.org'],
        ['C, D', 'c@x.org'],
      ],
    ],
    ['a quoted local part', '"a b"@x.org', [['', '"a b"@x.org']]],
    ['a local part with unnecessary quotes', '"a.b"@x.org', [['', 'a.b@x.org']]],
    ['an IP address as domain', 'root@[127.0.0.1]', [['', 'root@[127.0.0.1]']]],
    ['a host name without dots', 'root@localhost', [['', 'root@localhost']]],
  ])('reads %s', (_, text, expected) => {
    const addresses = expected.map(([name, address]) => ({ name, address }));
    expect(parseAddresses(text)).toEqual({ ok: true, addresses });
  });

  it.each([
    ['', 'mail: no address'],
    [' , ', 'mail: no address'],
    ['ops', "mail: missing '@' or angle-addr"],
    ['ops; a@x.org', "mail: missing '@' or angle-addr"],
    ['a@x.org, ops', "mail: missing '@' or angle-addr"],
    ['a b@x.org', 'mail: no angle-addr'],
    ['a@', 'mail: no domain after @'],
    ['a@x..org', 'mail: no domain after @'],
    ['.a@x.org', 'mail: invalid local part'],
    ['a@x.org b@x.org', 'mail: expected comma'],
    ['A <a@x.org', 'mail: unclosed angle-addr'],
    ['Ops: a@x.org', 'mail: unclosed group'],
    ['"a\r\nRCPT TO:<b@x.org>"@x.org', 'mail: invalid local part'],
    ['a@x.org\u0000', 'mail: invalid address list: "a@x.org\\u0000"'],
    ['"a@x.org', 'mail: invalid address list: "\\"a@x.org"'],
    ['a@x.org (', 'mail: invalid address list: "a@x.org ("'],
  ])('rejects %j', (text, error) => {
    expect(parseAddresses(text)).toEqual({ ok: false, error });
  });
});
