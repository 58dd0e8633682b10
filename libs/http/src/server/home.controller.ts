import { Controller, Get, Req } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { Open } from './access/access.decorator';
import { getRequestPath } from './error.filter';
import { HttpReply } from './http-reply';

/** The content of the HTML index at `GET /`. */
export abstract class Home {
  /** Such as `Tocsin notifier`. */
  abstract readonly name: string;
  abstract readonly version: string;
  /** Paths below the route prefix, without a leading slash. */
  abstract readonly links: readonly string[];
}

/** Serves `GET /`, a minimal HTML index of links. */
@Controller()
export class HomeController {
  constructor(private readonly home: Home) {}

  @Get()
  @Open()
  get(@Req() request: FastifyRequest): HttpReply {
    const headers = { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': "default-src 'none'" };
    return new HttpReply({ headers, body: renderHomePage(this.home, getRequestPath(request)) });
  }
}

/** Renders the HTML index for a request with this path. Its links are relative, so that they work behind any proxy. */
export function renderHomePage({ name, version, links }: Home, path: string): string {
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
