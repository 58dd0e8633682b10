import { writeFileSync } from 'node:fs';
import { MinimalReporter } from 'vitest/node';

/**
 * A Vitest reporter that prints only failures. It keeps two files up to date for `scripts/test.mjs`: the `TestReport`
 * (test-results.mjs) in TOCSIN_TEST_REPORT, and `[ENDED_FILES, ALL_FILES]` in TOCSIN_TEST_PROGRESS.
 */
export default class TestReporter extends MinimalReporter {
  #endedFiles = 0;
  #allFiles = 0;

  onTestRunStart(files) {
    super.onTestRunStart(files);
    this.#allFiles = files.length;
    this.#writeProgress();
  }

  onTestModuleEnd(module) {
    super.onTestModuleEnd(module);
    this.#endedFiles++;
    this.#writeProgress();
  }

  /** Leaves out Vitest's own counts, because `scripts/test.mjs` adds up several runs. */
  reportTestSummary() {}

  onTestRunEnd(modules, unhandledErrors, reason) {
    // If one of several lanes has no matching files, Vitest would print all its patterns.
    if (modules.length > 0 || reason !== 'passed') super.onTestRunEnd(modules, unhandledErrors, reason);
    // For an unhandled error, Vitest records which file was running at the time.
    const blamed = new Set(unhandledErrors.map((error) => error.VITEST_TEST_PATH));
    const files = modules.map((module) => ({
      name: module.relativeModuleId,
      isFailed: module.state() === 'failed' || blamed.has(module.moduleId),
      durationMs: Math.round(module.diagnostic().duration),
      tests: [...module.children.allTests()].map((test) => ({ titles: listTitles(test), state: test.result().state })),
    }));
    const isOutsideFiles = [...blamed].some((path) => !modules.some(({ moduleId }) => moduleId === path));
    // This fails the run even if the file passes when it's retried. The message comes from `each-file.setup.ts`.
    const hasProgramError = modules.some((module) =>
      module.errors().some(({ message }) => message.includes('had an unhandled error')),
    );
    const hasOtherErrors = isOutsideFiles || hasProgramError;
    writeFileSync(process.env.TOCSIN_TEST_REPORT, JSON.stringify({ files, hasOtherErrors }));
  }

  #writeProgress() {
    writeFileSync(process.env.TOCSIN_TEST_PROGRESS, JSON.stringify([this.#endedFiles, this.#allFiles]));
  }
}

/** Returns the titles of the `describe` blocks around a test, followed by its own. */
function listTitles(task) {
  return task.type === 'module' ? [] : [...listTitles(task.parent), task.name];
}
