import { runInSlices } from '@tocsin/common/time/slices';
import { formatFindingMessage, type YamlFinding } from '@tocsin/config/yaml-document';
import { ParsedRuleFiles, type RuleParseOptions } from '../parse-rule-files';
import type { RuleGroup } from '../rule-group';
import type { RuleTexts, ValidRulesStore } from '../valid-rules.store';

/** The rules of a resource of Kubernetes, as the text of a rule file. */
export interface RuleResource {
  /** Such as `PrometheusRule monitoring/node`. */
  readonly name: string;
  readonly text: string;
}

interface ResourceError {
  /** The error message, starting with the name of the resource. */
  readonly text: string;
  /** Whether the resource's last valid rules stay in use. If false, none of its rules are evaluated. */
  readonly keepsRules: boolean;
}

/** The rule groups, errors, and warnings from parsing all `PrometheusRule` resources. */
export interface LoadedResources {
  readonly groups: readonly RuleGroup[];
  /** An error in one resource doesn't affect the others, because they may belong to different teams. */
  readonly errors: readonly ResourceError[];
  /** The warnings that the previous load didn't already report. */
  readonly newWarnings: readonly string[];
}

/** Parses the rules in Kubernetes resources. If a resource is invalid, its last valid rules stay in use. */
export class RuleResources {
  private readonly parsed = new ParsedRuleFiles();
  /** The last valid groups by resource name. Null before the first load, which falls back to the saved rules. */
  private lastValid: ReadonlyMap<string, readonly RuleGroup[]> | null = null;
  private warnings: ReadonlySet<string> = new Set();

  constructor(
    /** Returns null until the Kubernetes API has responded once. The saved rules are used until then. */
    private readonly current: () => readonly RuleResource[] | null,
    private readonly saved: Pick<ValidRulesStore, 'all' | 'save'>,
  ) {}

  async load(options: RuleParseOptions): Promise<LoadedResources> {
    const inUse = new Map<string, readonly RuleGroup[]>();
    const valid = new Map<string, string>();
    const invalid = new Set<string>();
    const errors: ResourceError[] = [];
    const warnings = new Set<string>();
    // Read the saved rules lazily, so that startup doesn't wait for Redis unless they are needed.
    let saved: Promise<RuleTexts> | undefined;
    const savedTexts = () => (saved ??= this.saved.all());
    const resources = this.current() ?? Array.from(await savedTexts(), ([name, text]) => ({ name, text }));
    for (const { name, text } of resources) {
      const rules = await runInSlices(this.parsed.parse(name, text, options));
      const groups = rules.ok ? rules.groups : await this.lastValidRules(name, savedTexts, options);
      if (groups !== undefined) inUse.set(name, groups);
      if (rules.ok) {
        valid.set(name, text);
        for (const text of formatResourceFindings(name, rules.warnings)) warnings.add(text);
        continue;
      }
      invalid.add(name);
      errors.push(
        ...formatResourceFindings(name, rules.findings).map((text) => ({ text, keepsRules: groups !== undefined })),
      );
    }
    this.parsed.endLoad();
    this.lastValid = inUse;
    this.saved.save(valid, invalid);
    const newWarnings = [...warnings].filter((warning) => !this.warnings.has(warning));
    this.warnings = warnings;
    return { groups: [...inUse.values()].flat(), errors, newWarnings };
  }

  private async lastValidRules(name: string, saved: () => Promise<RuleTexts>, options: RuleParseOptions) {
    if (this.lastValid !== null) return this.lastValid.get(name);
    const text = (await saved()).get(name);
    const rules = text === undefined ? null : await runInSlices(this.parsed.parse(name, text, options));
    return rules?.ok ? rules.groups : undefined;
  }
}

/** Formats findings without line numbers, which would refer to generated JSON rather than the user's manifest. */
function formatResourceFindings(name: string, findings: readonly YamlFinding[]): readonly string[] {
  return findings.map((finding) => `${name}: ${formatFindingMessage(finding)}`);
}
