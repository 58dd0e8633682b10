import { Controller, Get, Inject, Req, Res } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { pathOf } from './error.filter';

export const HOME = Symbol('Home');

/** `GET /`: a page with links. */
@Controller()
export class HomeController {
  constructor(@Inject(HOME) private readonly home: Home) {}

  @Get()
  get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    const headers = { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': "default-src 'none'" };
    void reply.headers(headers).send(homePage(this.home, pathOf(request)));
  }
}

export interface Home {
  /** Such as `Tocsin notifier`. */
  readonly name: string;
  readonly version: string;
  /** Paths below the route prefix, without a leading slash. */
  readonly links: readonly string[];
}

/** The page for a request with this path. Its links are relative, so that they work behind any proxy. */
export function homePage({ name, version, links }: Home, path: string): string {
  const base = path.endsWith('/') ? '' : `${path.slice(path.lastIndexOf('/') + 1)}/`;
  const items = links.map((link) => `<li><a href="./${base}${link}">/${link}</a></li>`);
  return [
    '<!DOCTYPE html>',
    `<html lang="en"><head><meta charset="utf-8"><title>${name}</title></head><body>`,
    `<h1>${name} ${version}</h1>`,
    `<ul>${items.join('')}</ul>`,
    '</body></html>',
    '',
  ].join('\n');
}
