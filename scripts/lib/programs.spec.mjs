import { describe, expect, it } from 'vitest';
import { listTestFiles, PROGRAMS, selectPrograms } from './programs.mjs';

const forLongTests = PROGRAMS.filter(({ isForLongTests }) => isForLongTests);

describe('selectPrograms', () => {
  it.each([
    ['the quick tests', { filters: [], hasLongTests: false }, []],
    ['the long tests', { filters: [], hasLongTests: true }, ['VictoriaMetrics', 'nginx', 'libfaketime', 'curl', 'jq']],
    ['a unit test', { filters: ['libs/labels/'], hasLongTests: true }, []],
    ['one long test', { filters: ['cluster/exactly-once'], hasLongTests: true }, ['libfaketime']],
  ])('adds only the programs of long tests that are used by %s', (_, testRun, expected) => {
    const added = selectPrograms(testRun).filter((program) => forLongTests.includes(program));
    expect(added.map(({ name }) => name)).toEqual(expected);
  });
});

describe('listTestFiles', () => {
  const isQuick = (file) => !/^test\/processes\/(?!quick\/)/.test(file);

  it.each(PROGRAMS)('finds a quick test for $name only if the quick tests ask for it', (program) => {
    expect(listTestFiles([program]).some(isQuick)).toBe(!program.isForLongTests);
  });

  it("does not take the web UI's directory `browser` for a use of Chromium", () => {
    const files = listTestFiles(PROGRAMS.filter(({ name }) => name === 'Chromium'));
    expect(files.filter(isQuick)).toEqual(['test/processes/quick/web-ui.spec.ts']);
  });
});
