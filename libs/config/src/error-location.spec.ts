import { describe, expect, it } from 'vitest';
import { buildExcerpt, findErrorLocation } from './error-location';

describe('findErrorLocation', () => {
  it.each([
    ['a.yml:3:7: no receiver\nb.yml:1:1: other', { file: 'a.yml', line: 3, message: 'no receiver' }],
    ['no position\n/etc/b.yml:12:1: bad: value', { file: '/etc/b.yml', line: 12, message: 'bad: value' }],
    ['rules.yml: 4:9: bad: 1:14: parse error', { file: 'rules.yml', line: 4, message: 'bad: 1:14: parse error' }],
    ['rules.yml: bad: 1:14: parse error', null],
    ['cannot connect to 127.0.0.1:6379: refused', null],
  ])('reads %j', (errors, expected) => {
    expect(findErrorLocation(errors)).toEqual(expected);
  });
});

describe('buildExcerpt', () => {
  it.each([
    [1, [1, 2]],
    [2, [1, 2, 3]],
    [4, [3, 4]],
    [9, []],
  ])('shows the neighbors of line %i', (line, expected) => {
    expect(buildExcerpt('a:\nb:\nc:\nd:\n', line).map((one) => one.line)).toEqual(expected);
  });

  it.each([
    ['  - receiver: pager', '  - receiver: pager'],
    ['  slack_configs:', '  slack_configs:'],
    ['route: {receiver: chat, routes: [{receiver: db}]}', 'route: {receiver: chat, routes: [{receiver: db}]}'],
    ['  - api_url: https://chat.example/hunter2', '  - api_url: …'],
    ['  auth_pass: hunter2', '  auth_pass: …'],
    ['  name: db, password: hunter2}', '  name: …'],
    ['  - {name: db, token: hunter2}', '  - …'],
    ['    hunter2', '    …'],
    ['  receiver: db # hunter2', '  receiver: db'],
    ['# password: hunter2', ''],
  ])('shows %j as %j', (line, text) => {
    expect(buildExcerpt(`${line}\nroute:`, 1)[0]).toEqual({ line: 1, text });
  });
});
