import { Injectable } from '@nestjs/common';
import type { TimelineKind } from '@tocsin/api/timeline';
import { InvalidQueryError } from '@tocsin/common/errors/app-error';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { getFlushTimeMs } from '../../dispatch/flush-steps/flush';
import { omitLaggingAlerts, type RuleLookup, splitRulesByLabels } from '../../evaluator-api/rule-lookup';
import { MAX_LOOKAHEAD_MS } from '../../on-call/schedules/schedule';
import { explainAlert, explainLater } from './explain-alert';
import type { Explanation } from './explanation';
import { FindRejectionService } from './find-rejection.service';
import type { Hint } from './hints/hint';
import { listHints, listHintsOfSilences } from './hints/list-hints';
import { lookUpAlert } from './look-up-alert';
import { RuleChecksService } from './rule-checks.service';
import { ConfigStatesService } from './sources/config-states.service';
import { DeliveryStateService } from './sources/delivery-state.service';
import { ExplainSourceService, NOT_ASKED } from './sources/explain-source.service';
import { PastEventsService } from './sources/past-events.service';
import type { ExplainSource } from './trace-group';
import { traceRoutes } from './trace-routes';

/** The events that tell what became of an alert. */
const DELIVERY_KINDS: readonly TimelineKind[] = [
  'received',
  'verdict',
  'attempt',
  'warning',
  'delivered',
  'failed',
  'acknowledgement',
];

/** Explains why an alert is or is not notified. */
@Injectable()
export class ExplainService {
  constructor(
    private readonly sources: ExplainSourceService,
    private readonly deliveries: DeliveryStateService,
    private readonly past: PastEventsService,
    private readonly rejections: FindRejectionService,
    private readonly ruleChecks: RuleChecksService,
    private readonly configs: ConfigStatesService,
    private readonly clock: Clock,
  ) {}

  /**
   * Explains the alert with the labels that a user typed, at `atMs` or now if that is null. Unless `isExact` is true,
   * the alert may have additional labels. Throws an `InvalidQueryError` if `atMs` is more than a year ahead.
   */
  async explain(typed: Labels, atMs: number | null, isExact = false, signal?: AbortSignal): Promise<Explanation> {
    const { sources, ruleChecks, clock } = this;
    const aheadMs = atMs === null ? 0 : atMs - clock.nowMs();
    if (aheadMs > MAX_LOOKAHEAD_MS) throw new InvalidQueryError('at: expected a time at most a year from now');
    if (atMs !== null && aheadMs < 0) return this.explainEarlier(typed, atMs, isExact, signal);
    const [typedRules, configs] = await Promise.all([
      atMs === null ? this.findRules(typed) : NOT_ASKED,
      this.configs.load(),
    ]);
    const known = { alerts: sources.alerts, rules: typedRules, nowMs: clock.nowMs() };
    const found = lookUpAlert(typed, known, isExact);
    const isNameInferred = atMs === null && labelValue(typed, 'alertname') === undefined;
    const rules = isNameInferred ? await this.findRules(found.labels) : splitRulesByLabels(typedRules, found.labels);
    const groups = sources.listGroups(found);
    const loaded = await this.deliveries.loadRecords(groups);
    const nowMs = this.getPresentMs(loaded.records);
    const question = { ...found, nowMs: Math.max(atMs ?? nowMs, nowMs) };
    const source = { ...sources.read(question, nowMs), ...loaded, rules };
    if (question.nowMs > nowMs) {
      const later = await runInSlices(
        explainLater(question, groups, source, (ms) => sources.getSuppression(ms), nowMs),
      );
      return { ...later, configs };
    }
    const explanation = explainAlert(question, groups, source);
    const [rejection, past, findings, hints] = await Promise.all([
      this.rejections.find(explanation, typed, isExact),
      // The current state can't explain a resolved alert: the notification log keeps only the last notification, and
      // a silence may have expired since. The timeline is unavailable during a Redis outage, but the rest still helps.
      explanation.isFiring ? [] : this.past.loadEvents(explanation, ['verdict', 'delivered']).catch(() => []),
      ruleChecks.checkNow(explanation, typed),
      this.completeHints(explanation, source),
    ]);
    return { ...explanation, ...findings, hints, rejection, past, configs };
  }

  private async findRules(wanted: Labels): Promise<RuleLookup> {
    return omitLaggingAlerts(await this.ruleChecks.findRules(wanted), (labels) => {
      const alert = this.sources.alerts.get(fingerprint(labels));
      return alert !== undefined && !isResolved(alert, this.clock.nowMs());
    });
  }

  /**
   * Returns the time that a flush of these groups would use. Like a flush, call it after the records have been loaded,
   * because the steps of a flush assume that nothing in them lies in the future.
   */
  private getPresentMs(recordsByGroup: ExplainSource['records']): number {
    const clockMs = this.clock.nowMs();
    return Math.max(clockMs, ...Array.from(recordsByGroup.values(), (records) => getFlushTimeMs(records, clockMs)));
  }

  /** Returns the hints of an explanation together with what the alert's rule and series reveal. */
  private async completeHints(explanation: Explanation, source: ExplainSource): Promise<Hint[]> {
    const { lostLabels, hints } = await this.ruleChecks.checkOrigin(explanation);
    if (lostLabels.length === 0) return [...explanation.hints, ...hints];
    const route = traceRoutes(source.routes, explanation.alert ?? explanation);
    return [...listHints(explanation, route, source, lostLabels), ...hints];
  }

  /** Explains a past time with the alerts, silences, and notifications of that time, which come from the timeline. */
  private async explainEarlier(
    typed: Labels,
    atMs: number,
    isExact: boolean,
    signal?: AbortSignal,
  ): Promise<Explanation> {
    const { sources, ruleChecks } = this;
    const [state, configs] = await Promise.all([this.past.loadState(atMs, signal), this.configs.load()]);
    const known = { alerts: state.alerts, rules: NOT_ASKED, nowMs: atMs };
    const question = { ...lookUpAlert(typed, known, isExact), nowMs: atMs };
    const source = { ...sources.read(question, atMs), ...state, acknowledgements: new Map(), ended: null };
    const loadedAtMs = Date.parse(configs.notifier.loadedAt);
    const earlier = { reloadedAtMs: loadedAtMs > atMs ? loadedAtMs : null, timelineFromMs: state.timelineFromMs };
    const explained = explainAlert(question, sources.listGroups(question), source);
    // After a reload, the routes and inhibition rules may not be those of that time.
    const hints = earlier.reloadedAtMs === null ? explained.hints : listHintsOfSilences(explained, source);
    const explanation = { ...explained, hints, earlier, configs };
    const [rejection, past, findings] = await Promise.all([
      this.rejections.find(explanation, typed, isExact),
      this.past.loadEvents(explanation, DELIVERY_KINDS),
      ruleChecks.checkEarlier(explanation),
    ]);
    return { ...explanation, ...findings, rejection, past };
  }
}
