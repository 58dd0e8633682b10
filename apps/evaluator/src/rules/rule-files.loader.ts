import { describeError } from '@tocsin/common/log/log';
import { runInSlices } from '@tocsin/common/time/slices';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import { type LoadedRules, ParsedRuleFiles, parseRuleFiles, type RuleParseOptions } from './parse-rule-files';
import { readRuleTexts } from './rule-texts.loader';
import type { ValidRulesStore } from './valid-rules.store';

export interface RuleLoadOptions extends RuleParseOptions {
  /** For rule files on web servers. Includes the environment variables that rule files can use. */
  readonly http: HttpClientOptions;
}

/**
 * The result of a load. If it is `ok` but has `errors`, the files are invalid and the last valid rules were loaded
 * instead.
 */
type LoadedRuleFiles = LoadedRules & { readonly errors: readonly string[] };

/**
 * Reads rule files from paths, patterns, and URLs, and reports the errors of all files. If a file is invalid at
 * startup, the last valid version of all files is used. On a reload, the load fails and the caller keeps its rules.
 */
export class RuleFiles {
  private readonly parsed = new ParsedRuleFiles();
  private isStarted = false;

  /** Without `saved`, invalid files are always an error. */
  constructor(private readonly saved: Pick<ValidRulesStore, 'all' | 'save'> | null = null) {}

  async load(patterns: readonly string[], options: RuleLoadOptions): Promise<LoadedRuleFiles> {
    const texts = await readRuleTexts(patterns, options.http);
    const rules = await runInSlices(parseRuleFiles(texts, this.parsed, options));
    if (!rules.ok) return this.isStarted ? rules : this.loadLastValid([...texts.keys()], rules.errors, options);
    this.isStarted = true;
    this.saved?.save(new Map(Array.from(texts, ([name, read]) => [name, read.ok ? read.text : ''])));
    return { ...rules, errors: [] };
  }

  private async loadLastValid(
    names: readonly string[],
    errors: readonly string[],
    options: RuleLoadOptions,
  ): Promise<LoadedRuleFiles> {
    const failedWith = (more: readonly string[]): LoadedRuleFiles => {
      const others = more.filter((error) => !errors.includes(error));
      return { ok: false, errors: [...errors, ...others.map((error) => `last valid rules: ${error}`)] };
    };
    try {
      const saved = (await this.saved?.all()) ?? new Map<string, string>();
      // If no saved file has the same name, this isn't a restart but a different set of rules, so don't fall back.
      if (!names.some((name) => saved.has(name))) return { ok: false, errors };
      const texts = new Map(Array.from(saved, ([name, text]) => [name, { ok: true as const, text }]));
      const rules = await runInSlices(parseRuleFiles(texts, this.parsed, options));
      if (!rules.ok) return failedWith(rules.errors);
      this.isStarted = true;
      return { ...rules, errors };
    } catch (error) {
      return failedWith([describeError(error)]);
    }
  }
}
