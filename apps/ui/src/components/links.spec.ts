import { describe, expect, it } from 'vitest';
import { splitLinks, toSafeUrl } from './links';

describe('toSafeUrl', () => {
  it.each([
    ['https://example.org/a?b=c', 'https://example.org/a?b=c'],
    ['javascript:alert(1)', null],
    [' JavaScript:alert(1)', null],
    ['data:text/html,<script>alert(1)</script>', null],
    ['java\nscript:alert(1)', null],
    ['//example.org', null],
    ['https://', null],
    ['/etc/passwd', null],
  ])('%j: %s', (text, url) => expect(toSafeUrl(text)).toBe(url));
});

describe('splitLinks', () => {
  it.each([
    ['no link', [['no link', null]]],
    [
      'see https://a.example/x, or (http://b.example).',
      [
        ['see ', null],
        ['https://a.example/x', 'https://a.example/x'],
        [', or (', null],
        ['http://b.example', 'http://b.example/'],
        [').', null],
      ],
    ],
    ['<a href="javascript:x">y</a>', [['<a href="javascript:x">y</a>', null]]],
  ])('splits "%s"', (text, parts) => expect(splitLinks(text).map((part) => [part.text, part.href])).toEqual(parts));
});
