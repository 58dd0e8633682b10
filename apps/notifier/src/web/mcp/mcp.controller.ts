import { Body, Controller, ForbiddenException, NotFoundException, Post, Req } from '@nestjs/common';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { badRequest } from '@tocsin/http/server/http.errors';
import { matchesOrigin } from '@tocsin/http/server/other-origin';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyRequest } from 'fastify';
import { ServerUrls } from '../../addresses/server-urls';
import { WebOptions } from '../server/web-options';
import { McpService } from './mcp.service';

/** The flag that turns on the MCP endpoint. */
export abstract class McpOptions {
  /** Default: false. Source: `--web.enable-mcp`. */
  abstract readonly isMcpEnabled?: boolean;
}

const LOOPBACK_ORIGIN = /^https?:\/\/(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/;

/** Serves `POST /mcp`. It keeps no sessions, so any notifier can respond to any request. */
@Controller('mcp')
export class McpController {
  constructor(
    private readonly mcp: McpService,
    private readonly options: McpOptions,
    private readonly web: WebOptions,
    private readonly urls: ServerUrls,
  ) {}

  @Post()
  @Requires('viewer')
  @RouteFlags({ isReadOnly: true, rejectsOtherOrigins: true, needsState: true, hasRawBody: true })
  async post(@Req() { headers }: FastifyRequest, @Body() body: Buffer | undefined): Promise<Response> {
    if (!this.options.isMcpEnabled) throw new NotFoundException('MCP is disabled; start Tocsin with --web.enable-mcp');
    if (headers.origin !== undefined && !this.isOwnOrigin(headers.origin)) {
      throw new ForbiddenException('this origin may not use MCP; add it to --web.allowed-origins');
    }
    const text = body?.toString() ?? '';
    // A batch would count as one request toward the rate limit. The protocol has had no batches since 2025-06-18.
    if (text.trimStart().startsWith('[')) throw badRequest('JSON-RPC batches are not supported');
    return this.mcp.respond(headers, text);
  }

  /**
   * Returns whether an origin is known to be Tocsin's or an allowed one. The server's own check also trusts an origin
   * that matches `Host`, unless there is an external URL. MCP forbids that, because DNS rebinding makes the two match.
   */
  private isOwnOrigin(origin: string): boolean {
    const allowed = [this.urls.external, ...(this.web.allowedOrigins ?? [])];
    return LOOPBACK_ORIGIN.test(origin) || matchesOrigin(origin, allowed);
  }
}
