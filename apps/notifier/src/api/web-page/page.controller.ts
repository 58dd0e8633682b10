import { randomBytes } from 'node:crypto';
import { Controller, Get, Inject, Param, Req, Res } from '@nestjs/common';
import { pathOf } from '@tocsin/http/server/error.filter';
import { type Home, homePage } from '@tocsin/http/server/home.controller';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { acceptedEncodings } from '@tocsin/http/server/negotiation';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { PageFiles } from './page-files.loader';
import { pageHeaders, wantsPage } from './page-headers';

export const PAGE_HOME = Symbol('PageHome');

/** Placeholder in the built page for the nonce of its styles. */
const NONCE_PLACEHOLDER = '__NONCE__';

/** `GET /`: the web page for browsers. Other clients, or all if the page was not built, get a list of links. */
@Controller()
export class PageController {
  constructor(
    @Inject(PageFiles) private readonly files: PageFiles,
    @Inject(PAGE_HOME) private readonly home: Home,
  ) {}

  @Get()
  async get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const path = pathOf(request);
    const index = wantsPage(request.headers.accept) ? await this.files.index() : null;
    if (index === null) {
      void reply.headers(pageHeaders(null)).send(homePage(this.home, path));
    } else if (!path.endsWith('/')) {
      // The page has relative URLs, so that it works behind any proxy.
      void reply.redirect(`./${path.slice(path.lastIndexOf('/') + 1)}/`, 302);
    } else {
      const nonce = randomBytes(16).toString('base64url');
      void reply.headers(pageHeaders(nonce)).send(index.replaceAll(NONCE_PLACEHOLDER, nonce));
    }
  }

  @Get('assets/:name')
  @RouteFlags({ isUnlimited: true })
  async asset(@Param('name') name: string, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const file = await this.files.asset(name, acceptedEncodings(request.headers['accept-encoding']));
    if (file === null) throw new ProblemError({ kind: 'not-found', message: '404 page not found' });
    void reply
      .headers({
        'Content-Type': file.type,
        'X-Content-Type-Options': 'nosniff',
        Vary: 'Accept-Encoding',
        // The names contain a hash of the content.
        'Cache-Control': 'public, max-age=31536000, immutable',
        ...(file.encoding !== null && { 'Content-Encoding': file.encoding }),
      })
      .send(file.body);
  }
}
