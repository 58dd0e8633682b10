// Collects the results of a test run, and merges in the results of files that are retried.

/**
 * @typedef {{ name: string, isFailed: boolean, durationMs: number, tests: { titles: string[], state: string }[] }} TestFile
 * @typedef {{ files: TestFile[], hasOtherErrors: boolean }} TestReport
 * @typedef {object} Result
 * @property {string | null} file Null for a failure of the run itself, such as a worker that crashed.
 * @property {string[]} titles Empty if the file failed outside its tests.
 * @property {string} state Vitest's state, such as `passed`, `failed`, or `skipped`.
 */

export class TestResults {
  /** @type {Result[]} */
  #results = [];
  /** @type {{ failure: Result, hasPassed: boolean }[]} The failures that got a second run. */
  retries = [];

  /** @param {TestReport} report */
  constructor({ files, hasOtherErrors }) {
    for (const { name: file, isFailed, tests } of files) {
      this.#results.push(...tests.map((test) => ({ file, ...test })));
      if (isFailed && !tests.some(hasFailed)) this.#results.push({ file, titles: [], state: 'failed' });
    }
    const hasRunNothing = !this.#results.some(({ state }) => state === 'passed' || state === 'failed');
    if (hasOtherErrors || hasRunNothing) this.#results.push({ file: null, titles: [], state: 'failed' });
  }

  get failures() {
    return this.#results.filter(hasFailed);
  }

  get failedFiles() {
    return [...new Set(this.failures.flatMap(({ file }) => file ?? []))];
  }

  /** Records the retry of a file. If the whole file passed this time, its results replace those of the first run. */
  addRetry(file, second) {
    const hasPassed = second.failures.length === 0;
    for (const failure of this.failures) if (failure.file === file) this.retries.push({ failure, hasPassed });
    if (hasPassed) this.#results = [...this.#results.filter((result) => result.file !== file), ...second.#results];
  }

  get counts() {
    const passed = this.#results.filter(({ state }) => state === 'passed').length;
    const failed = this.failures.length;
    return { passed, failed, skipped: this.#results.length - passed - failed };
  }
}

function hasFailed({ state }) {
  return state === 'failed';
}

/** Returns the name of a result as Vitest prints it, such as `a.spec.ts > parse > rejects an empty text`. */
export function formatTestName({ file, titles }) {
  return [file ?? 'the run itself, outside any test file', ...titles].join(' > ');
}

/**
 * Returns the shell command that runs only this test, or its whole file if the failure was outside a test.
 *
 * @param {string} script The command of the run, such as `npm test`. It decides how many random cases a test tries.
 * @param {Result} result
 */
export function formatRerunCommand(script, { file, titles }) {
  if (file === null) return script;
  if (titles.length === 0) return `${script} -- ${file}`;
  // Vitest matches a regular expression against the titles, joined by spaces.
  const pattern = titles.join(' ').replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return `${script} -- ${file} -t '^${pattern.replaceAll('\n', '\\n').replaceAll("'", "'\\''")}$'`;
}
