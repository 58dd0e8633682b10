import { randomBytes } from 'node:crypto';
import { Controller, Get, Param, Req } from '@nestjs/common';
import type { TextMap } from '@tocsin/go/maps';
import { Open } from '@tocsin/http/server/access/access.decorator';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { Home, renderHomePage } from '@tocsin/http/server/home.controller';
import { HttpReply, redirectTo } from '@tocsin/http/server/http-reply';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { listAcceptedEncodings, listsMediaType } from '@tocsin/http/server/negotiation';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyRequest } from 'fastify';
import { WebUiFiles } from './web-ui-files.loader';

/** What the web UI must know before it renders anything. */
export abstract class WebUiOptions {
  /** Whether this notifier is a shadow, whose web UI has a banner and offers no changes. */
  abstract readonly isShadow?: true;
  /** `quickstart` adds the first steps, and `no-evaluator` hides the screens that need one. Default: `notifier`. */
  abstract readonly webUiMode?: 'quickstart' | 'no-evaluator';
}

/** The placeholder in `index.html` for `shadow`, `notifier`, or `WebUiOptions.webUiMode`. */
const MODE_PLACEHOLDER = '__MODE__';

/** The placeholder in `index.html` for the Content Security Policy nonce of its styles. */
const NONCE_PLACEHOLDER = '__NONCE__';

/** Serves the web UI to browsers. Other clients get a list of links, as do browsers if the web UI wasn't built. */
@Controller()
export class WebUiController {
  constructor(
    private readonly files: WebUiFiles,
    private readonly home: Home,
    private readonly options: WebUiOptions,
  ) {}

  @Get()
  @Open()
  async get(@Req() request: FastifyRequest): Promise<HttpReply> {
    const path = getRequestPath(request);
    // Browsers ask for HTML, but `amtool`, Prometheus, and `curl` don't.
    const index = listsMediaType(request.headers.accept, ['text/html']) ? await this.files.index() : null;
    if (index === null)
      return new HttpReply({ headers: buildHtmlHeaders(null), body: renderHomePage(this.home, path) });
    // The web UI uses relative URLs so that it works behind any proxy, and those need the trailing slash.
    if (!path.endsWith('/')) return redirectTo(`./${path.slice(path.lastIndexOf('/') + 1)}/`);
    const nonce = randomBytes(16).toString('base64url');
    const { isShadow, webUiMode = 'notifier' } = this.options;
    const html = index.replace(MODE_PLACEHOLDER, isShadow ? 'shadow' : webUiMode);
    return new HttpReply({ headers: buildHtmlHeaders(nonce), body: html.replaceAll(NONCE_PLACEHOLDER, nonce) });
  }

  @Get('assets/:name')
  @Open()
  @RouteFlags({ isUnlimited: true })
  async asset(@Param('name') name: string, @Req() request: FastifyRequest): Promise<HttpReply> {
    const file = await this.files.asset(name, listAcceptedEncodings(request.headers['accept-encoding']));
    if (file === null) throw new ProblemError({ kind: 'not-found', message: '404 page not found' });
    const headers = {
      'Content-Type': file.type,
      'X-Content-Type-Options': 'nosniff',
      Vary: 'Accept-Encoding',
      // The names contain a hash of the content.
      'Cache-Control': 'public, max-age=31536000, immutable',
      ...(file.encoding !== null && { 'Content-Encoding': file.encoding }),
    };
    return new HttpReply({ headers, body: file.body });
  }
}

/**
 * Returns the headers of an HTML response. The policy allows only this server's scripts, so labels can't inject any.
 * `styleNonce` lets the web UI add style sheets; null forbids both scripts and styles.
 */
function buildHtmlHeaders(styleNonce: string | null): TextMap {
  const policy =
    styleNonce === null
      ? ["default-src 'none'"]
      : [
          "default-src 'none'",
          "script-src 'self'",
          `style-src 'self' 'nonce-${styleNonce}'`,
          "img-src 'self' data:",
          "connect-src 'self'",
          "base-uri 'none'",
          "form-action 'none'",
          "frame-ancestors 'self'",
        ];
  return {
    'Content-Type': 'text/html; charset=utf-8',
    'Content-Security-Policy': policy.join('; '),
    'Cache-Control': 'no-cache',
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'same-origin',
    Vary: 'Accept',
  };
}
