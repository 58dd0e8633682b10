import { type Result, toFailure } from '@tocsin/go/failure';
import type { Labels } from '@tocsin/labels/label-set';
import { Expansion, NO_QUERY_RESULTS } from './expansion';
import {
  type ExternalSettings,
  findTemplateError,
  type RuleTemplate,
  RuleTemplates,
  type TemplatedRule,
} from './rule-template';

/** What the template of `--external.alert.source` can read about an alert. */
interface LinkedAlert {
  /** The alert's labels, including the external ones. */
  readonly labels: Labels;
  readonly value: number;
  readonly activeAtMs: number;
}

const NAME = 'source';

/** Matches what makes Alertmanager reject a `generatorURL`, and the alert with it: a control character or a stray `%`. */
const UNSAFE = /\p{Cc}|%(?![\da-f]{2})/giu;

/** Builds the links of one rule's alerts from the template of `--external.alert.source`. Source: vmalert. */
export class AlertSource {
  private readonly expansion: Expansion;

  constructor(
    private readonly template: RuleTemplate,
    rule: TemplatedRule,
    context: { readonly external: ExternalSettings; readonly evaluationTimeMs: number },
    alertCount: number,
  ) {
    const { external, evaluationTimeMs } = context;
    const facts = { alert: NAME, rule, external, evaluationTimeMs, isComplete: true };
    this.expansion = new Expansion({ ...facts, queryResults: NO_QUERY_RESULTS, sampleCount: alertCount });
  }

  /** The error of the first expansion that failed, or null. */
  get failure(): string | null {
    return this.expansion.failure;
  }

  /** Returns the external URL followed by the expanded template, or null if the template fails for this alert. */
  buildUrl(alert: LinkedAlert): string | null {
    const { [NAME]: path = '' } = this.expansion.expandAll([[NAME, this.template]], alert, alert.activeAtMs).texts;
    if (path.startsWith('<error expanding template')) return null;
    return `${this.expansion.externalUrl}/${path.replace(UNSAFE, encodeURIComponent)}`;
  }
}

/** Parses the template, and tries it on a made-up alert to find unknown fields. Never throws. */
export function parseAlertSource(text: string): Result<{ template: RuleTemplate }> {
  const error = findTemplateError(NAME, text);
  if (error !== null) return { ok: false, error };
  const template = new RuleTemplates().of(text);
  const context = { external: { labels: {}, url: '' }, evaluationTimeMs: 0 };
  const source = new AlertSource(template, { expr: 'up', forMs: 0, intervalMs: 0 }, context, 1);
  source.buildUrl({ labels: {}, value: 0, activeAtMs: 0 });
  // Other failures may be due to the labels that the made-up alert lacks.
  const { failure } = source;
  return failure !== null && /can't evaluate field|error calling query/.test(failure)
    ? toFailure(failure)
    : { ok: true, template };
}
