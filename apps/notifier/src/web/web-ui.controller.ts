import { randomBytes } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { Controller, Get, Param, Req, Res } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { pathOf } from '@tocsin/http/server/error.filter';
import { type Home, homePage } from '@tocsin/http/server/http-base.module';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { acceptedValues } from '@tocsin/http/server/negotiation';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';

interface PageFile {
  readonly body: Buffer;
  readonly type: string;
  /** Null: not compressed. */
  readonly encoding: 'br' | 'gzip' | null;
}

const types: Readonly<Record<string, string>> = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};

const COMPRESSED = [
  ['br', '.br'],
  ['gzip', '.gz'],
] as const;

/** The files of the web page, which the build puts next to the program. */
export class WebUiFiles {
  private names: Promise<ReadonlySet<string>> | null = null;
  private readonly read = new Map<string, Promise<Buffer>>();

  constructor(private readonly folder = fileURLToPath(new URL('./ui/', import.meta.url))) {}

  /** `index.html`; null: the page was not built. */
  async index(): Promise<string | null> {
    const names = await this.list();
    return names.has('index.html') ? (await this.load('index.html')).toString('utf8') : null;
  }

  /** `accepts`: encodings that the client supports. Null: no such file. */
  async asset(name: string, accepts: ReadonlySet<string>): Promise<PageFile | null> {
    const names = await this.list();
    const type = types[name.slice(name.lastIndexOf('.') + 1)];
    if (!names.has(name) || type === undefined) return null;
    for (const [encoding, ending] of COMPRESSED) {
      if (accepts.has(encoding) && names.has(name + ending)) {
        return { body: await this.load(name + ending), type, encoding };
      }
    }
    return { body: await this.load(name), type, encoding: null };
  }

  /** Only files in this list are read, so that a path cannot lead to other folders. */
  private list(): Promise<ReadonlySet<string>> {
    this.names ??= readdir(this.folder).then(
      (names) => new Set(names),
      () => new Set(),
    );
    return this.names;
  }

  private load(name: string): Promise<Buffer> {
    return getOrAdd(this.read, name, () => readFile(this.folder + name));
  }
}

/** The page for clients that are not browsers. */
export abstract class PageHome implements Home {
  abstract readonly name: string;
  abstract readonly version: string;
  abstract readonly links: Home['links'];
}

/** Placeholder in the built page for the nonce of its styles. */
const NONCE_PLACEHOLDER = '__NONCE__';

/** `GET /`: the web page for browsers. Other clients, or all if the page was not built, get a list of links. */
@Controller()
export class PageController {
  constructor(
    private readonly files: WebUiFiles,
    private readonly home: PageHome,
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
    const file = await this.files.asset(name, acceptedValues(request.headers['accept-encoding']));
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

/** Whether a browser opens the page. `amtool`, Prometheus and `curl` do not accept HTML by name. */
function wantsPage(accept: string | undefined): boolean {
  return (accept ?? '').toLowerCase().includes('text/html');
}

/** The policy only allows scripts from this server, so that labels cannot inject any. `styleNonce`: allows the page to add style
 *  sheets; null: the page has neither scripts nor styles. */
function pageHeaders(styleNonce: string | null): Readonly<Record<string, string>> {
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
