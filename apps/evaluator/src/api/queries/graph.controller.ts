import { Controller, Get, Req } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { escapeHtml } from '@tocsin/go/text/escape';
import { compareBytes } from '@tocsin/go/text/strings';
import { toAccessError } from '@tocsin/http/server/access/access-gate';
import { Caller, Open } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { isPermitted, requireRole } from '@tocsin/http/server/access/permission';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { HttpReply, redirectTo } from '@tocsin/http/server/http-reply';
import { formatHistogram } from '@tocsin/promql/native-histogram';
import type { FastifyRequest } from 'fastify';
import { type DatasourceResult, formatSeries } from '../../datasource/datasource';
import { DatasourceService } from '../../datasource/datasource.service';
import { toLogsUiPath } from '../../rules/logs-link';
import { ClosedSignal } from '../../web/prometheus-api.decorator';
import { QueryOptions } from './query-options';

const QUERYING = requireRole('viewer', 'Querying');

const HEADERS = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy': "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'",
};

/**
 * Serves the `generatorURL` links of alerts, at `/graph` and at Prometheus 3's `/query`.
 *
 * Redirects to the datasource's public URL, or else to the web UI. If neither is known, it shows the query result
 * itself. The link of an alert on logs always leads to the web UI of VictoriaLogs.
 */
@Controller(['graph', 'query'])
export class GraphController {
  constructor(
    private readonly datasource: DatasourceService,
    private readonly options: QueryOptions,
    private readonly clock: Clock,
  ) {}

  @Get()
  @Open()
  async get(
    @Caller() caller: Identity,
    @Req() request: FastifyRequest,
    @ClosedSignal() signal: AbortSignal,
  ): Promise<HttpReply> {
    const { datasourcePublicUrl, notifierPublicUrl, notifier } = this.options;
    const search = request.url.slice(getRequestPath(request).length);
    const logsPath = toLogsUiPath(new URLSearchParams(search));
    const logsUrl = logsPath === null ? null : this.findLogsUrl(caller);
    if (logsUrl !== null) return redirectTo(`${logsUrl}${logsPath}`);
    if (this.datasource.connection !== null && datasourcePublicUrl) {
      return redirectTo(`${datasourcePublicUrl}/graph${search}`);
    }
    const expr = new URLSearchParams(search).get('g0.expr') ?? '';
    const webUiUrl = notifierPublicUrl ?? notifier?.externalUrl;
    if (webUiUrl !== undefined) {
      return redirectTo(`${webUiUrl}/#/query?${new URLSearchParams({ expr }).toString()}`);
    }
    // Only the redirects are open to everyone.
    if (!isPermitted(caller, QUERYING)) throw toAccessError(caller, QUERYING);
    const result = await this.query(expr, this.clock.nowMs(), signal);
    return new HttpReply({ headers: HEADERS, body: graphPage(expr, result) });
  }

  /** Returns the URL of VictoriaLogs without credentials, or null if there is none. Only its public URL needs no login. */
  private findLogsUrl(caller: Identity): string | null {
    const { connection } = this.datasource;
    if (connection?.kind !== 'remote') return null;
    if (this.options.datasourcePublicUrl) return this.options.datasourcePublicUrl;
    if (!isPermitted(caller, QUERYING)) throw toAccessError(caller, QUERYING);
    const { origin, pathname } = new URL(connection.servers.options.urls[0]!);
    return origin + pathname.replace(/\/$/, '');
  }

  private async query(expr: string, atMs: number, signal: AbortSignal) {
    const datasource = this.datasource.connection;
    if (expr === '') return null;
    if (datasource === null) return { kind: 'failed', reason: 'No datasource configured.' } as const;
    if (!this.options.servesQueries) return { kind: 'failed', reason: 'Queries are disabled.' } as const;
    return datasource.client.query(expr, atMs, signal);
  }
}

const MAX_ROWS = 1_000;

const STYLE =
  'body{font:16px/1.5 system-ui,sans-serif;margin:2rem;color-scheme:light dark}input{width:80%;font:inherit;font-family:monospace}td{padding:0 1rem 0 0;font-family:monospace;vertical-align:top}';

/** Renders an expression and its current result as HTML. `result` is null if the expression is empty. */
function graphPage(expr: string, result: DatasourceResult | null): string {
  return [
    '<!DOCTYPE html>',
    `<html lang="en"><head><meta charset="utf-8"><title>${escapeHtml(expr) || 'Query'}</title><style>${STYLE}</style></head><body>`,
    `<form><input name="g0.expr" aria-label="Expression" value="${escapeHtml(expr)}"> <button>Execute</button></form>`,
    ...(result === null ? [] : resultLines(result)),
    '</body></html>',
    '',
  ].join('\n');
}

function resultLines(result: DatasourceResult): string[] {
  if (result.kind === 'failed') return [`<p role="alert">${escapeHtml(result.reason)}</p>`];
  const { samples, warnings } = result;
  const shown = samples.slice(0, MAX_ROWS).map(({ labels, value }) => ({
    series: formatSeries(labels),
    value: typeof value === 'number' ? `${value}` : formatHistogram(value),
  }));
  shown.sort((a, b) => compareBytes(a.series, b.series));
  return [
    ...warnings.map((warning) => `<p role="alert">${escapeHtml(warning)}</p>`),
    `<p>${samples.length === 0 ? 'Empty query result' : `${samples.length} series`}</p>`,
    '<table>',
    ...shown.map(({ series, value }) => `<tr><td>${escapeHtml(series)}</td><td>${escapeHtml(value)}</td></tr>`),
    '</table>',
    ...(samples.length > MAX_ROWS ? [`<p>Showing the first ${MAX_ROWS}.</p>`] : []),
  ];
}
