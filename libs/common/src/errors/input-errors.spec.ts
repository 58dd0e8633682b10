import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { didYouMean, describeFileError, findSimilarName } from './input-errors';

describe('describeFileError', () => {
  it.each([
    ['/nowhere/file', 'no such file'],
    [tmpdir(), 'it is a directory'],
    [`${fileURLToPath(import.meta.url)}/x`, 'part of the path is not a directory'],
    ['a\0b', /null bytes/],
  ])('explains why %j cannot be read', (path, reason) => {
    try {
      readFileSync(path);
      expect.unreachable();
    } catch (error) {
      expect(describeFileError(error)).toMatch(reason);
    }
  });
});

const NAMES = ['receiver', 'status', 'commonLabels', 'annotations', 'upper', 'eq', 'startsAt'];

describe('findSimilarName', () => {
  it.each([
    ['annotation', 'annotations'],
    ['stauts', 'status'],
    ['Status', 'status'],
    ['starts_at', 'startsAt'],
    ['labels', 'commonLabels'],
    ['reciever', 'receiver'],
    ['foo', null],
    ['x', null],
    ['', null],
  ])('finds for %j: %j', (written, name) => expect(findSimilarName(written, NAMES)).toBe(name));
});

describe('didYouMean', () => {
  it('continues an error message, if a name is similar', () => {
    expect(didYouMean('reciever', NAMES)).toBe(', did you mean "receiver"?');
    expect(didYouMean('foo', NAMES)).toBe('');
  });
});
