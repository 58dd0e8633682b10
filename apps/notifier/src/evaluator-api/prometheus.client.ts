import type { EvaluatorHealth, RulesHealth } from '@tocsin/api/health';
import type { EvaluationStatus, Rules } from '@tocsin/api/rules';
import { describeError, type Log } from '@tocsin/common/log/log';
import { isBug } from '@tocsin/common/log/stack';
import { clamp } from '@tocsin/common/order';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { summarizeRules } from './prometheus-health';
import { toTocsinRules } from './prometheus-rules';
import { CONFIG, parseResponse, QUERY_RESULT, RULES, type Schema, SENT_UNCHANGED } from './prometheus.schema';
import { type Evaluator, type EvaluatorResponse, isUnknownPath } from './rule-lookup';
import type { TargetCount, TargetCountClient } from './target-count.client';

/** The health of any evaluator. Only Tocsin's own is a member of the installation, and reports its files. */
export type ReportedHealth = Pick<EvaluatorHealth, 'rules' | 'targets'> &
  Partial<EvaluatorHealth> & {
    /** Takes the place of `targets` for a server other than Tocsin's. */
    readonly targetCount?: TargetCount;
  };

/** The health is computed from all rules, so the more there are, the longer it is reused. */
const KEEP_HEALTH_MS = { perRule: 10, min: 1_000, max: 60_000 };

/**
 * Makes Prometheus or vmalert respond like Tocsin's evaluator, so that no caller has to tell them apart (ADR 66). A
 * request for something that the server can't do gets `no evaluator`.
 */
export class PrometheusClient implements Evaluator {
  /** The paths that the server doesn't serve. They aren't requested again, because vmalert logs each attempt. */
  private readonly unknownPaths = new Set<string>();
  private health: { readonly atMs: number; readonly keepMs: number; readonly value: RulesHealth } | null = null;
  private canQuery = false;

  constructor(
    private readonly server: Evaluator,
    private readonly targetCount: TargetCountClient,
    private readonly clock: Clock,
    private readonly log?: Log,
  ) {}

  /** Responds to a request for a path below `api/`. Never throws. */
  async get(path: string, timeoutMs: number, maxBytes?: number): Promise<EvaluatorResponse> {
    const [endpoint = ''] = path.split('?', 1);
    try {
      switch (endpoint) {
        case 'api/v1/rules':
          return toResponse(
            await this.loadRules(new URLSearchParams(path.slice(endpoint.length)), timeoutMs, maxBytes),
          );
        case 'api/tocsin/v1/rules/health':
          return toResponse(await this.loadHealth(timeoutMs));
        case 'api/tocsin/v1/rules/status':
          return toResponse(await this.loadStatus(timeoutMs));
        default: {
          const isServed = endpoint.startsWith('api/v1/') && (await this.hasMetrics(timeoutMs));
          return isServed ? await this.server.get(path, timeoutMs, maxBytes) : { kind: 'no evaluator' };
        }
      }
    } catch (error) {
      if (isBug(error)) this.log?.error('Unexpected error while reading from Prometheus', { endpoint, err: error });
      return { kind: 'failed', reason: describeError(error) };
    }
  }

  private async loadRules(params: URLSearchParams, timeoutMs: number, maxBytes?: number): Promise<Rules> {
    // The alerts are needed even with `exclude_alerts`, to sum them up.
    const forwarded = new URLSearchParams([...params].filter(([name]) => name === 'type' || name === 'rule_name[]'));
    const [{ groups }, sending] = await Promise.all([
      this.load(`api/v1/rules?${forwarded}`, RULES, timeoutMs, maxBytes),
      this.loadIfServed('api/v1/status/config', CONFIG, timeoutMs),
    ]);
    return toTocsinRules(groups, sending ?? SENT_UNCHANGED, params);
  }

  private async loadHealth(timeoutMs: number): Promise<ReportedHealth> {
    // The rules come first, so that a restart of the server isn't remembered as a failed count.
    const rules = await this.loadRulesHealth(timeoutMs);
    return { rules, targets: null, targetCount: await this.targetCount.read(timeoutMs) };
  }

  private async loadRulesHealth(timeoutMs: number): Promise<RulesHealth> {
    const atMs = this.clock.nowMs();
    if (this.health !== null && !hasPassed(this.health.keepMs, this.health.atMs, atMs)) return this.health.value;
    const { groups } = await this.load('api/v1/rules?exclude_alerts=true', RULES, timeoutMs);
    const rules = summarizeRules(groups, atMs);
    const { perRule, min, max } = KEEP_HEALTH_MS;
    this.health = { atMs, keepMs: clamp(perRule * rules.total, min, max), value: rules };
    return rules;
  }

  private async loadStatus(timeoutMs: number): Promise<EvaluationStatus> {
    const { rules, targetCount } = await this.loadHealth(timeoutMs);
    const targetsDown = targetCount?.kind === 'counted' ? targetCount.down : 0;
    const hasMetrics = targetCount?.kind !== 'unsupported' || (await this.hasMetrics(timeoutMs));
    return { jobsWithoutData: [], targetsDown, rulesFailing: rules.failing, hasMetrics };
  }

  /** Returns whether the server runs queries. Throws if it doesn't respond. */
  private async hasMetrics(timeoutMs: number): Promise<boolean> {
    this.canQuery ||= (await this.loadIfServed('api/v1/query?query=1', QUERY_RESULT, timeoutMs)) !== null;
    return this.canQuery;
  }

  /** Returns the data at a path. Throws if the request fails or the data doesn't match the schema. */
  private async load<Data>(path: string, schema: Schema<Data>, timeoutMs: number, maxBytes?: number): Promise<Data> {
    return parseResponse(path, await this.server.get(path, timeoutMs, maxBytes), schema);
  }

  /** Like `load`, but returns null if the server doesn't have the path, or if a proxy forbids it. */
  private async loadIfServed<Data>(path: string, schema: Schema<Data>, timeoutMs: number): Promise<Data | null> {
    if (this.unknownPaths.has(path)) return null;
    const response = await this.server.get(path, timeoutMs);
    if (response.kind === 'failed' && response.isRejected) return null;
    if (!isUnknownPath(response)) return parseResponse(path, response, schema);
    this.unknownPaths.add(path);
    return null;
  }
}

function toResponse(data: object): EvaluatorResponse {
  return { kind: 'response', status: 200, body: JSON.stringify({ status: 'success', data }) };
}
