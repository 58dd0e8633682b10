import type { CheckQueries } from './check-queries.client';
import { ComputedLabelsFinder } from './computed-labels.task';
import { type Evidence, isSeriesGone } from './decide-missing-alert';
import { type EvidenceRequest, gatherEvidence, getRefillMs, getSpan, type TracedAlert } from './gather-evidence.task';
import { buildEarlierQuery, buildMatchers, formatSelector } from './queries';
import { mayHaveResultWithoutSeries, type RecordedInputs } from './rule-inputs';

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
  const computed = await finder.find(request.alerts.map(({ labels }) => labels));
  const alerts = request.alerts.map((alert, at): TracedAlert => {
    return { ...alert, labels: computed[at]!.labels, resultLabels: alert.labels };
  });
  const evidence = [...(await gatherEvidence({ ...request, alerts }, checkQueries))];

  const untraced = [...alerts.keys()].filter((at) => evidence[at]!.isLost || computed[at]!.isAmbiguous);
  if (untraced.length === 0) return evidence;
  const asWritten = { ...request, rule: recorded.asWritten, alerts: untraced.map((at) => request.alerts[at]!) };
  for (const [index, found] of (await gatherAsWritten(asWritten, checkQueries)).entries()) {
    evidence[untraced[index]!] = found;
  }

  // A sum or a rate is still recorded when a target dies, so every input that may belong to the alert must be checked.
  const stillRecorded = untraced.filter((at) => !evidence[at]!.isLost && evidence[at]!.silent.length === 0);
  const hasDefault = mayHaveResultWithoutSeries(request.rule.expression);
  if (stillRecorded.length === 0 || (getRefillMs(request.rule) === 0 && !hasDefault)) return evidence;
  const labelSets = await finder.dropRewritten(stillRecorded.map((at) => alerts[at]!.labels));
  const widened = stillRecorded.map((at, index) => ({ ...alerts[at]!, labels: labelSets[index]! }));
  const ofInputs = await gatherEvidence({ ...request, rule: recorded.lenient, alerts: widened }, checkQueries);
  for (const [index, at] of stillRecorded.entries()) {
    const { silent, endsAnyway, gap, isLost } = ofInputs[index]!;
    const own = evidence[at]!;
    evidence[at] = { ...own, silent, endsAnyway, gap: gap ?? own.gap, isLost: isLost && hasDefault };
  }
  return evidence;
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
