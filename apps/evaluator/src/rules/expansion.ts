import { Budget } from '@tocsin/go-template/budget';
import type { PrometheusInputs, Sample as QueriedSample } from '@tocsin/go-template/functions/prometheus-functions';
import { FunctionFailure, type GoStruct } from '@tocsin/go-template/value';
import { type Labels, createLabels } from '@tocsin/labels/label-set';
import type { Sample } from '../datasource/datasource';
import type { NamedTemplates } from './rule-group';
import {
  type ActionTemplate,
  type ExternalSettings,
  runTemplate,
  type TemplateData,
  templateData,
  type TemplatedRule,
  templateName,
} from './rule-template';

/** Result of a query in a template. */
export type TemplateQueryResult = readonly QueriedSample[] | FunctionFailure;

/** Results of queries by expression; undefined for a query that was not sent yet. */
export interface TemplateQueryResults {
  get(expression: string): TemplateQueryResult | undefined;
}

/**
 * Returns the error for a failed `query` call in a template. Strips the HTTP API's prefix, to match Prometheus's text.
 */
export function toTemplateQueryFailure(reason: string): FunctionFailure {
  return new FunctionFailure(reason.replace(/^bad_data: invalid parameter "query": /, ''));
}

export const NO_QUERY_RESULTS: TemplateQueryResults = new Map();

/** What an alerting rule's templates can access during one evaluation, apart from the sample itself. */
interface ExpansionContext {
  readonly alert: string;
  readonly rule: TemplatedRule;
  /** False if the datasource returned partial data. */
  readonly isComplete: boolean;
  readonly evaluationTimeMs: number;
  readonly external: ExternalSettings;
  readonly queryResults: TemplateQueryResults;
  /** Number of samples in the result of the rule. */
  readonly sampleCount: number;
}

/**
 * Expanded labels or annotations. `isCacheable` is true if they depend only on the sample, not on the time, and can be
 * cached.
 */
interface ExpandedTexts {
  readonly texts: Labels;
  readonly isCacheable: boolean;
}

/** The limits for expanding one template for one sample. They keep an expansion under about 0.1 seconds. */
const TEMPLATE_LIMITS = { maxSteps: 200_000, maxDepth: 200, maxLength: 1_000_000 };

/** The budget of execution steps for all of a rule's templates in one evaluation. Normal templates need far fewer. */
const RULE_STEPS = { min: 5_000_000, perSample: 500 };

/** Once a template has exceeded a limit for this many samples, it isn't run for the remaining samples. */
const MAX_EXCEEDED = 20;

/** Placeholder for a missing query result. The expansion is repeated with the result. */
const QUERY_PENDING = new FunctionFailure('the query has no result yet');

/** How many templates were expanded, and how many of those failed. */
export interface ExpansionCount {
  all: number;
  failed: number;
}

/**
 * Expands the templates of one rule in one evaluation, and supplies template functions with query results and the time.
 */
export class Expansion implements PrometheusInputs {
  /** The queries that templates asked for but that have no result yet. If there are any, expand again with results. */
  readonly pendingQueries = new Set<string>();
  readonly count: ExpansionCount = { all: 0, failed: 0 };
  private readonly maxSteps: number;
  private stepsLeft: number;
  /** Templates that exceeded a limit: how often, and the resulting text. */
  private readonly exceeded = new Map<ActionTemplate, { count: number; text: string }>();
  /** Error of the first template that failed. */
  failure: string | null = null;
  /** The first error that is a mistake in Tocsin rather than in a template. */
  bug: unknown;
  /** False if the current template uses a value that changes with time. */
  private isCacheable = true;

  constructor(readonly context: ExpansionContext) {
    this.maxSteps = Math.max(RULE_STEPS.min, RULE_STEPS.perSample * context.sampleCount);
    this.stepsLeft = this.maxSteps;
  }

  /**
   * Expands templates for a sample whose alert became active at `activeAtMs`. A template that fails expands to its
   * error message.
   */
  expandAll(
    templates: NamedTemplates,
    { labels, value }: Sample,
    activeAtMs = this.context.evaluationTimeMs,
  ): ExpandedTexts {
    this.isCacheable = true;
    let data: GoStruct | null = null;
    const texts = templates.map(([name, template]): [string, string] => {
      if (typeof template === 'string') return [name, template];
      data ??= templateData(new SampleData(this, labels, value, activeAtMs));
      return [name, this.expand(template, data)];
    });
    return { texts: createLabels(texts), isCacheable: this.isCacheable };
  }

  /** Called when a template uses a value that changes with time. */
  changesWithTime(): void {
    this.isCacheable = false;
  }

  query(expression: string): TemplateQueryResult {
    this.changesWithTime();
    const result = this.context.queryResults.get(expression);
    if (result !== undefined) return result;
    this.pendingQueries.add(expression);
    return QUERY_PENDING;
  }

  get nowSeconds(): number {
    this.changesWithTime();
    return this.context.evaluationTimeMs / 1000;
  }

  get externalUrl(): string {
    return this.context.external.url;
  }

  get pathPrefix(): string {
    return getUrlPath(this.externalUrl);
  }

  private expand(template: ActionTemplate, data: GoStruct): string {
    this.count.all++;
    const exceeded = this.exceeded.get(template);
    if (exceeded !== undefined && exceeded.count >= MAX_EXCEEDED) {
      this.isCacheable = false;
      return exceeded.text;
    }
    if (this.stepsLeft <= 0) {
      this.isCacheable = false;
      return this.failed(`exceeded ${this.maxSteps} steps for all samples`);
    }
    const budget = new Budget(TEMPLATE_LIMITS);
    const result = runTemplate(template, this.context.alert, data, this, budget);
    this.stepsLeft -= budget.spent;
    if (result.ok) return result.text;
    this.bug ??= result.error.bug;
    const text = this.failed(result.error.message);
    if (result.error.reason.startsWith('exceeded ')) {
      this.exceeded.set(template, { count: (exceeded?.count ?? 0) + 1, text });
    }
    return text;
  }

  private failed(message: string): string {
    this.count.failed++;
    const reason = `error executing template ${templateName(this.context.alert)}: ${message}`;
    this.failure ??= reason;
    return `<error expanding template: ${reason}>`;
  }
}

/** The template data for one sample. This is a class because V8 is slow to create object literals with getters. */
class SampleData implements TemplateData {
  constructor(
    private readonly expansion: Expansion,
    readonly labels: Labels,
    readonly value: Sample['value'],
    private readonly sinceMs: number,
  ) {}

  get external(): ExternalSettings {
    return this.expansion.context.external;
  }

  get rule(): TemplatedRule {
    return this.expansion.context.rule;
  }

  get isComplete(): boolean {
    this.expansion.changesWithTime();
    return this.expansion.context.isComplete;
  }

  get activeAtMs(): number {
    this.expansion.changesWithTime();
    return this.sinceMs;
  }
}

/** The path of a URL, without trailing slash. */
function getUrlPath(url: string): string {
  return URL.canParse(url) ? new URL(url).pathname.replace(/(?<!\/)\/+$/, '') : '';
}
