// The results of a run of the tests, and what changes when files run a second time.
import { writeFileSync } from 'node:fs';

/** @typedef {{ name: string, isFailed: boolean, tests: { name: string, state: string }[] }} TestFile */

/** Reporter of Vitest that writes what became of each test, and errors outside of tests, to the file TOCSIN_TEST_REPORT. */
export default class TestReporter {
  onTestRunEnd(modules, unhandledErrors) {
    // Vitest names the file that ran when an error was not caught.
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
  /** State by name: `passed`, `failed` or another. A file is in it if it failed and none of its tests did. */
  #states = new Map();
  #failedFiles = new Set();

  /**
   * @param {{ files: TestFile[], hasOtherErrors: boolean } | null} report null: the run did not get to its end
   * @param {number} code exit status of the run, which fails without any test if there is none, too
   */
  constructor(report, code) {
    for (const { name: file, isFailed, tests } of report?.files ?? []) {
      // Two tests may have the same name.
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

  /** Takes over the tests of a file that passed in its second run. */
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
