import { Controller, Get, Head, HttpCode, Inject, Res } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { ProblemError } from './http.errors';
import { RouteFlags } from './route-flags.controller';

export interface Readiness {
  /** Why the server is not ready; null if it is. */
  notReadyBecause(): string | null;
  /** Additional text for the response of a ready server. */
  note?(): string | null;
}

export const READINESS = Symbol('Readiness');

/** `/-/healthy` succeeds while the process runs, `/-/ready` only while it can work. */
@Controller('-')
export class HealthController {
  constructor(@Inject(READINESS) private readonly readiness: Readiness) {}

  @Get('healthy')
  @RouteFlags({ isUnlimited: true })
  healthy(@Res() reply: FastifyReply): void {
    sendOk(reply);
  }

  @Head('healthy')
  @HttpCode(200)
  healthyHead(): void {}

  @Get('ready')
  @RouteFlags({ isUnlimited: true })
  ready(@Res() reply: FastifyReply): void {
    this.refuseUnlessReady();
    const note = this.readiness.note?.() ?? null;
    sendOk(reply, note === null ? 'OK' : `OK: ${note}`);
  }

  @Head('ready')
  @HttpCode(200)
  readyHead(): void {
    this.refuseUnlessReady();
  }

  private refuseUnlessReady(): void {
    const reason = this.readiness.notReadyBecause();
    if (reason !== null) throw new ProblemError({ kind: 'unavailable', message: reason });
  }
}

function sendOk(reply: FastifyReply, text = 'OK'): void {
  void reply.header('Content-Type', 'text/plain; charset=utf-8').send(text);
}
