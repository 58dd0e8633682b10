import { Body, Controller, Post } from '@nestjs/common';
import { isRecord } from '@tocsin/common/json';
import { Clock } from '@tocsin/common/time/clock';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { DatasourceService } from '../datasource/datasource.service';
import { PrometheusError } from '../web/envelope.sender';
import { ClosedSignal, PrometheusApi } from '../web/prometheus-api.decorator';
import { QueryOptions, requireQueries } from './queries/query-options';
import { type TriedRule, TryRuleClient } from './try-rule.client';

const text = (description: string) => ({ type: 'string', description });
const labels = { type: 'object', additionalProperties: { type: 'string' } };

/**
 * The JSON Schema of a rule in a request. The rule is validated by the rule file parser instead of this schema, so that
 * the errors are the same as for a rule file.
 */
const RULE_BODY = {
  type: 'object',
  properties: {
    alert: text('Name of an alerting rule.'),
    record: text('Name of a recording rule.'),
    expr: text('PromQL, or LogsQL with a `stats` pipe.'),
    for: text('Such as `5m`.'),
    labels,
    annotations: labels,
    time: text('RFC 3339. Default: now.'),
  },
  required: ['expr'],
};

/** Evaluates a rule that a client sends, without storing it. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class TryRuleController {
  constructor(
    private readonly client: TryRuleClient,
    private readonly datasource: DatasourceService,
    private readonly options: QueryOptions,
    private readonly clock: Clock,
  ) {}

  /** The body is a rule as in a rule file, with an optional `time`. */
  @Post('evaluate')
  @Requires('viewer')
  @RouteFlags({ isReadOnly: true, maxBodyBytes: MIB })
  @Operation({
    id: 'evaluateRule',
    summary: 'Evaluates a rule once, without sending or storing anything',
    body: RULE_BODY,
    response: 'TriedRule',
  })
  evaluate(@Body() body: JsonBody | undefined, @ClosedSignal() signal: AbortSignal): Promise<TriedRule> {
    const datasource = requireQueries(this.datasource.connection, this.options);
    if (body?.kind !== 'value' || !isRecord(body.value)) {
      throw new PrometheusError('bad_data', 'expected a rule as a JSON object');
    }
    const { time, ...entry } = body.value;
    const parsed = time === undefined ? null : parseRfc3339(String(time));
    if (parsed?.ok === false) throw new PrometheusError('bad_data', `invalid parameter "time": ${parsed.error}`);
    // An expression without `alert` or `record` is evaluated like a recording rule.
    const rule = 'alert' in entry || 'record' in entry ? entry : { record: 'expression', ...entry };
    return this.client.tryRule(datasource.client, rule, parsed?.ms ?? this.clock.nowMs(), signal);
  }
}
