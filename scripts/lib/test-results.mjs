// Collects the results of a test run, and merges in the results of files that are retried.
import { writeFileSync } from 'node:fs';

/** @typedef {{ name: string, isFailed: boolean, tests: { name: string, state: string }[] }} TestFile */

/** A Vitest reporter that writes each test's result, and errors outside of tests, to the file in TOCSIN_TEST_REPORT. */
export default class TestReporter {
  onTestRunEnd(modules, unhandledErrors) {
    // For an unhandled error, Vitest records which file was running at the time.
    const blamed = new Set(unhandledErrors.map((error) => error.VITEST_TEST_PATH));
    const files = modules.map((module) => ({
      name: module.relativeModuleId,
      isFailed: module.state() === 'failed' || blamed.has(module.moduleId),
      tests: [...module.children.allTests()].map((test) => ({ name: test.fullName, state: test.result().state })),
    }));
    const hasOtherErrors = [...blamed].some((path) => !modules.some(({ moduleId }) => moduleId === path));
    writeFileSync(process.env.TOCSIN_TEST_REPORT, JSON.stringify({ files, hasOtherErrors }));
  }
}

export class TestResults {
  /** Tests and files that failed in the first run and passed in the second. */
  flaky = [];
  /** The state of each test by name, such as `passed`. A file that failed without a failing test also has an entry. */
  #states = new Map();
  #failedFiles = new Set();

  /**
   * @param {{ files: TestFile[], hasOtherErrors: boolean } | null} report Null if the run didn't finish.
   * @param {number} code Vitest's exit status, which can be nonzero without a failing test, as when no test matches.
   */
  constructor(report, code) {
    for (const { name: file, isFailed, tests } of report?.files ?? []) {
      // Append the index, because two tests may have the same name.
      tests.forEach(({ name, state }, index) => this.#states.set(`${file} > ${name} #${index}`, state));
      if (isFailed) this.#failedFiles.add(file);
      if (isFailed && !tests.some(({ state }) => state === 'failed')) this.#states.set(file, 'failed');
    }
    const isUnexplained = code !== 0 && this.#failedFiles.size === 0;
    if (report === null || report.hasOtherErrors || isUnexplained) this.#states.set('the run itself', 'failed');
  }

  get failedFiles() {
    return [...this.#failedFiles];
  }

  /** Merges in the retry of a file. Tests that failed before and passed now count as passed, and as flaky. */
  addSecondRun(file, second) {
    for (const [name, state] of second.#states) {
      const first = this.#states.get(name);
      if (state !== 'passed' || first === 'passed') continue;
      if (first === 'failed') this.flaky.push(name.replace(/ #\d+$/, ''));
      this.#states.set(name, 'passed');
    }
    if (this.#states.get(file) !== 'failed' || second.#failedFiles.has(file)) return;
    this.flaky.push(file);
    this.#states.delete(file);
  }

  get counts() {
    const states = [...this.#states.values()];
    const passed = states.filter((state) => state === 'passed').length;
    const failed = states.filter((state) => state === 'failed').length;
    return { passed, failed, skipped: states.length - passed - failed };
  }
}
