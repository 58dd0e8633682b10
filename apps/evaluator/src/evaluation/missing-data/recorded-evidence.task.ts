import type { CheckQueries } from './check-queries.client';
import { ComputedLabelsFinder } from './computed-labels.task';
import { type Evidence, isSeriesGone } from './decide-missing-alert';
import { type EvidenceRequest, gatherEvidence, getRefillMs, getSpan, type TracedAlert } from './gather-evidence.task';
import { buildEarlierQuery, buildMatchers, formatSelector } from './queries';
import { mayHaveResultWithoutSeries, type RecordedInputs } from './rule-inputs';

/** A missing alert, and the best evidence about it so far. Each check may replace `evidence`. */
interface AlertCheck {
  readonly alert: TracedAlert;
  /** The alert with the labels that it would have without relabeling. */
  readonly computed: TracedAlert;
  readonly isAmbiguous: boolean;
  evidence: Evidence;
}

interface CheckContext {
  readonly request: EvidenceRequest;
  readonly recorded: RecordedInputs;
  readonly finder: ComputedLabelsFinder;
  readonly checkQueries: CheckQueries;
}

/**
 * Does the same as `gatherEvidence`, for a rule whose recorded series may have been relabeled on their way to the
 * datasource. It looks for the recording rules' inputs by the labels that were computed. If that doesn't identify an
 * alert's inputs, it checks the rule as it is written. See ADR 26.
 */
export async function gatherRecordedEvidence(
  request: EvidenceRequest,
  recorded: RecordedInputs,
  checkQueries: CheckQueries,
): Promise<readonly Evidence[]> {
  const finder = new ComputedLabelsFinder(recorded, getSpan(request), checkQueries);
  const context = { request, recorded, finder, checkQueries };
  const checks = await checkByComputedLabels(context);
  const untraced = checks.filter(({ evidence, isAmbiguous }) => evidence.isLost || isAmbiguous);
  await checkAsWritten(untraced, context);
  const stillRecorded = untraced.filter(({ evidence }) => !evidence.isLost && evidence.silent.length === 0);
  await checkAllPossibleInputs(stillRecorded, context);
  return checks.map(({ evidence }) => evidence);
}

async function checkByComputedLabels({ request, finder, checkQueries }: CheckContext): Promise<AlertCheck[]> {
  const found = await finder.find(request.alerts.map(({ labels }) => labels));
  const traced = request.alerts.map((alert, at) => {
    const { labels, isAmbiguous } = found[at]!;
    return { alert, computed: { ...alert, labels, resultLabels: alert.labels }, isAmbiguous };
  });
  const evidence = await gatherEvidence({ ...request, alerts: traced.map(({ computed }) => computed) }, checkQueries);
  return traced.map((one, at) => ({ ...one, evidence: evidence[at]! }));
}

async function checkAsWritten(checks: readonly AlertCheck[], context: CheckContext): Promise<void> {
  if (checks.length === 0) return;
  const { request, recorded, checkQueries } = context;
  const alerts = checks.map(({ alert }) => alert);
  const evidence = await gatherAsWritten({ ...request, rule: recorded.asWritten, alerts }, checkQueries);
  for (const [at, check] of checks.entries()) check.evidence = evidence[at]!;
}

/** Checks every input that may belong to an alert, because a sum or a rate is still recorded when a target dies. */
async function checkAllPossibleInputs(checks: readonly AlertCheck[], context: CheckContext): Promise<void> {
  if (checks.length === 0) return;
  const { request, recorded, finder, checkQueries } = context;
  const hasDefault = mayHaveResultWithoutSeries(request.rule.expression);
  if (getRefillMs(request.rule) === 0 && !hasDefault) return;
  const labelSets = await finder.dropRewritten(checks.map(({ computed }) => computed.labels));
  const alerts = checks.map(({ computed }, at) => ({ ...computed, labels: labelSets[at]! }));
  const ofInputs = await gatherEvidence({ ...request, rule: recorded.lenient, alerts }, checkQueries);
  for (const [at, check] of checks.entries()) {
    const { silent, endsAnyway, gap, isLost } = ofInputs[at]!;
    const own = check.evidence;
    const hasOwnSeries = own.hasOwnSeries && !request.rule.isAggregated;
    // With `or vector(0)`, the series is still recorded without inputs, so it doesn't prove that they exist.
    check.evidence = { ...own, silent, endsAnyway, hasOwnSeries, gap: gap ?? own.gap, isLost: isLost && hasDefault };
  }
}

/**
 * Gathers the evidence from the recorded series themselves. Such a series also ends if the datasource loses its inputs,
 * so it counts as gone only if the datasource still has the history of its target.
 */
async function gatherAsWritten(request: EvidenceRequest, checkQueries: CheckQueries): Promise<readonly Evidence[]> {
  const evidence = await gatherEvidence(request, checkQueries);
  const listEnded = ({ silent }: Evidence) =>
    silent.filter(isSeriesGone).map(({ job, instance }) => ({ job, instance }));
  const ended = evidence.flatMap(listEnded);
  if (ended.length === 0) return evidence;
  const selector = formatSelector('up', buildMatchers(['job', 'instance'], ended));
  const known = await checkQueries.ask(buildEarlierQuery(selector, getSpan(request)));
  return evidence.map((one) => (listEnded(one).every((target) => known.has(target)) ? one : { ...one, isLost: true }));
}
