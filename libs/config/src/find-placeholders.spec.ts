import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { list, map, object, secret, string, withDefault } from './decode';
import { findPlaceholders } from './find-placeholders';
import { parseYaml } from './parse-yaml';

const decoder = object({
  key: secret,
  keys: withDefault(map(secret), {}),
  list: withDefault(list(object({ key: secret, text: withDefault(string, '') })), []),
  text: withDefault(string, ''),
});

function find(yaml: string, variables: Parameters<typeof findPlaceholders>[2] = 'everywhere'): string[] {
  const parsed = parseYaml(yaml);
  if (!parsed.ok) throw new Error('invalid YAML');
  const findings = runToCompletion(findPlaceholders(decoder, parsed.document, variables));
  return findings.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

describe('findPlaceholders', () => {
  it.each([
    ...['<your-token>', 'xxx', 'XXXX', 'changeme', 'CHANGE_ME', 'replace-this', 'PASSWORD_TO_REPLACE', '***', '...'],
    ...['REPLACE_WITH_KEY', 'insert your key here', 'TODO'],
    ...['YOUR_API_KEY', 'your-password', 'yourpassword', 'xoxb-1234-xxxxxxxx', '<secret>'],
    ...['https://hooks.example/services/T00000000/B00000000/XXXXXXXXXXXXXXXXXXXXXXXX'],
    ...['https://hooks.example/services/YOUR/SLACK/WEBHOOK', 'https://hooks.example/<id>', 'https://hooks.example/...'],
  ])('finds %s in a secret setting', (text) => {
    expect(find(`key: '${text}'`)).toEqual(['1:6 "key" is a placeholder: write the real value']);
  });

  it.each([
    ...['', 'a', 'xx', 'hunter2', 'p<a>ss', 'Xxx7', 'your5elf', '$2y$10$abc', 'a$b', 'T0CT3GM1V', 'changed', 'secret'],
    ...['https://hooks.example/services/T0CT3GM1V/B76PSNP54/635sYwzYldPA6XEMEO69CguY', 'https://example.org/'],
  ])('accepts %j in a secret setting', (text) => expect(find(`key: '${text}'`)).toEqual([]));

  it('finds them in lists and maps, once for an anchor', () => {
    expect(find('keys: {a: &x xxx, b: *x}\nlist:\n- key: *x\n- {key: changeme}')).toEqual([
      '1:14 "a" is a placeholder: write the real value',
      '4:9 "key" is a placeholder: write the real value',
    ]);
  });

  it('finds variables that nothing replaces', () => {
    const yaml = 'text: a ${NAME}\nkey: a-${NAME}-b\nlist: [{key: $NAME, text: "$NAME ${{ .x }} ${1}"}]';
    const inSecrets = [
      '2:6 "key" contains ${NAME}: variables are not replaced in this file',
      '3:14 "key" contains $NAME: variables are not replaced in this file',
    ];
    expect(find(yaml)).toEqual(['1:7 "text" contains ${NAME}: variables are not replaced in this file', ...inSecrets]);
    expect(find(yaml, 'nowhere')).toEqual(inSecrets.slice(1));
  });

  it.each([
    ['text: #alerts', '1:1 "text" is empty, because # begins a comment: put the text in quotes'],
    [
      'list:\n- key: a\n  text:  #ff0000 is red',
      '3:3 "text" is empty, because # begins a comment: put the text in quotes',
    ],
  ])('finds the text in %j that is a comment', (yaml, finding) =>
    expect(find(`key: a\n${yaml}`)).toEqual([finding.replace(/^\d+/, (line) => String(Number(line) + 1))]),
  );

  it.each(['text: # none', 'text:', "text: '#a'", 'text: null #a', 'text: a #b'])('accepts %j', (yaml) =>
    expect(find(yaml)).toEqual([]),
  );

  it('ignores placeholders in other settings', () => expect(find('text: changeme')).toEqual([]));
});
