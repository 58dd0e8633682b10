import { Controller, Get, Inject, Req, Res } from '@nestjs/common';
import { pathOf } from '@tocsin/http/server/error.filter';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { API_PARTS, type ApiParts } from './api-parts';
import { closedSignal } from './forward-to-metrics.sender';
import { graphPage } from './graph-page';

const HEADERS = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy': "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'",
};

/** `GET /graph`: the target of links in alerts; `/query` is the address of the same page in Prometheus 3. Redirects to the datasource if its external URL is configured, else to the
 *  notifier's web page. An evaluator that does not know one shows the current result itself. */
@Controller(['graph', 'query'])
export class GraphController {
  constructor(@Inject(API_PARTS) private readonly parts: ApiParts) {}

  @Get()
  async get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const { datasource, webPageUrl, nowMs } = this.parts;
    const search = request.url.slice(pathOf(request).length);
    if (datasource?.publicUrl) return void reply.redirect(`${datasource.publicUrl}/graph${search}`, 302);
    const expr = new URLSearchParams(search).get('g0.expr') ?? '';
    if (webPageUrl !== null) {
      return void reply.redirect(`${webPageUrl}/#/query?${new URLSearchParams({ expr }).toString()}`, 302);
    }
    const result = await this.query(expr, nowMs(), closedSignal(reply));
    void reply.headers(HEADERS).send(graphPage(expr, result));
  }

  private async query(expr: string, atMs: number, signal: AbortSignal) {
    const { datasource } = this.parts;
    if (expr === '') return null;
    if (datasource === null) return { kind: 'failed', reason: 'No datasource configured.' } as const;
    if (!datasource.servesQueries) return { kind: 'failed', reason: 'Queries are disabled.' } as const;
    return datasource.client.query(expr, atMs, signal);
  }
}
