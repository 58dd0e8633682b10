import { randomBytes } from 'node:crypto';
import { Controller, Get, HttpCode, NotFoundException, Post, Query, Req, Res } from '@nestjs/common';
import { escapeHtml } from '@tocsin/go/text/escape';
import { Open } from '@tocsin/http/server/access/access.decorator';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { HttpReply, redirectTo } from '@tocsin/http/server/http-reply';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { parseNext } from './login-attempt';
import { LoginService, type LoginStep } from './login.service';
import { SessionsService } from './sessions.service';

const PRIVATE_HEADERS = { 'Cache-Control': 'no-store', 'Referrer-Policy': 'no-referrer' };

const STYLE =
  'html{color-scheme:light dark}body{font:16px/1.5 system-ui,sans-serif;max-width:30rem;margin:20vh auto;padding:0 1rem}h1{font-size:1.4rem}';

/**
 * Signs people in and out with OpenID Connect. The routes are exempt from the limit on concurrent GET requests, so
 * that logins that wait for a slow provider can't use it up.
 */
@Controller()
export class LoginController {
  constructor(
    private readonly login: LoginService,
    private readonly sessions: SessionsService,
  ) {}

  @Get('login')
  @Open()
  @RouteFlags({ isUnlimited: true })
  async begin(@Query('next') next: unknown): Promise<HttpReply> {
    return toReply(await this.login.begin(parseNext(next)));
  }

  @Get('login/callback')
  @Open()
  @RouteFlags({ isUnlimited: true })
  async complete(@Req() request: FastifyRequest): Promise<HttpReply> {
    const search = request.url.slice(getRequestPath(request).length);
    return toReply(await this.login.complete(request.raw, search));
  }

  /** Uses POST, so that another site can't sign anyone out. */
  @Post('logout')
  @Open()
  @RouteFlags({ changesOnlyServer: true })
  @HttpCode(200)
  async signOut(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<void> {
    // The cookie is deleted even if the sign-out can't be stored, because the computer may be a shared one.
    void reply.header('Set-Cookie', this.login.formatDeletedCookie());
    await this.sessions.end(request.raw);
  }
}

/** Returns the step's redirect, or an HTML document that says why the login failed. Throws if OpenID Connect is off. */
function toReply(step: LoginStep): HttpReply {
  if (step.kind === 'not configured') throw new NotFoundException('the access file has no section openid');
  if (step.kind === 'redirect') return redirectTo(step.url, { ...PRIVATE_HEADERS, 'Set-Cookie': step.cookies });
  const nonce = randomBytes(16).toString('base64url');
  const html = [
    '<!DOCTYPE html>',
    '<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<title>Not signed in · Tocsin</title><style nonce="${nonce}">${STYLE}</style></head><body>`,
    `<h1>You are not signed in</h1><p>The login failed: ${escapeHtml(step.reason)}.</p>`,
    `<p><a href="${escapeHtml(step.retryUrl)}">Try again</a></p></body></html>`,
  ];
  const headers = {
    ...PRIVATE_HEADERS,
    'Content-Type': 'text/html; charset=utf-8',
    'Content-Security-Policy': `default-src 'none'; style-src 'nonce-${nonce}'; frame-ancestors 'none'`,
  };
  return new HttpReply({ status: step.status, headers, body: `${html.join('\n')}\n` });
}
