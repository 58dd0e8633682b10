import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { Controller, Get, Head, Headers, HttpCode, Post, Res } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import type { Failure } from '@tocsin/go/failure';
import type { FastifyReply } from 'fastify';
import { Caller, OpenWithoutPassword, Requires } from './access/access.decorator';
import { AuditLog } from './access/audit-log';
import type { Identity } from './access/identity';
import { sendText } from './error.filter';
import { ProblemError } from './http.errors';
import { acceptsGzip } from './negotiation';
import { RouteFlags } from './route-flags.controller';

/** The check behind `/-/healthy`. Anyone can read its messages, so they must not name hosts, files, or rules. */
export abstract class ProcessHealth {
  /** Returns why the process must be restarted, or null if it is healthy. */
  abstract unhealthyBecause(): string | null;
}

/** The check behind `/-/ready`. Anyone can read its messages, too. */
export abstract class Readiness {
  /** Returns why the server isn't ready, or null if it is. */
  abstract notReadyBecause(): string | null;
  /** Additional text for the response of a ready server. */
  abstract note?(): string | null;
}

/** The action behind `/-/reload`. */
export abstract class Reloader {
  abstract reload(): Promise<{ ok: true } | Failure>;
}

const compress = promisify(gzip);

/**
 * Serves the paths that all servers have: `/-/healthy`, `/-/ready`, `/-/reload`, and `/metrics`.
 *
 * The probes need no password, because load balancers often can't store a password securely, and the response only says
 * whether the server works.
 */
@Controller()
export class BaseController {
  constructor(
    private readonly health: ProcessHealth,
    private readonly readiness: Readiness,
    private readonly reloader: Reloader,
    private readonly registry: MetricsRegistry,
    private readonly audit: AuditLog,
  ) {}

  /** Fails only if a restart would help. */
  @Get('-/healthy')
  @OpenWithoutPassword()
  @RouteFlags({ isUnlimited: true })
  healthy(@Res() reply: FastifyReply): void {
    this.healthyHead();
    sendOk(reply);
  }

  @Head('-/healthy')
  @OpenWithoutPassword()
  @HttpCode(200)
  healthyHead(): void {
    const reason = this.health.unhealthyBecause();
    if (reason !== null) throw new ProblemError({ kind: 'unavailable', message: reason });
  }

  /** Succeeds only while the process can work. */
  @Get('-/ready')
  @OpenWithoutPassword()
  @RouteFlags({ isUnlimited: true })
  ready(@Res() reply: FastifyReply): void {
    this.readyHead();
    const note = this.readiness.note?.() ?? null;
    sendOk(reply, note === null ? 'OK' : `OK: ${note}`);
  }

  @Head('-/ready')
  @OpenWithoutPassword()
  @HttpCode(200)
  readyHead(): void {
    const reason = this.readiness.notReadyBecause();
    if (reason !== null) throw new ProblemError({ kind: 'unavailable', message: reason });
  }

  @Post('-/reload')
  @Requires('admin', 'Reloading')
  @RouteFlags({ changesOnlyServer: true })
  async reload(@Caller() caller: Identity, @Res() reply: FastifyReply): Promise<void> {
    const result = await this.reloader.reload();
    const summary = result.ok ? 'reloaded the configuration' : 'tried to reload the configuration, which failed';
    await this.audit.record(caller, { action: 'reload', summary });
    if (result.ok) void reply.status(200).send();
    else sendText(reply, `failed to reload config: ${result.error}`, 500);
  }

  @Get('metrics')
  @Requires(['viewer', 'sender'], 'Reading metrics')
  async metrics(@Headers('accept-encoding') encodings: string | undefined, @Res() reply: FastifyReply): Promise<void> {
    const { registry } = this;
    const text = await registry.metrics();
    void reply.header('Content-Type', registry.contentType);
    if (acceptsGzip(encodings)) void reply.header('Content-Encoding', 'gzip').send(await compress(text));
    else void reply.send(text);
  }
}

function sendOk(reply: FastifyReply, text = 'OK'): void {
  void reply.header('Content-Type', 'text/plain; charset=utf-8').send(text);
}
