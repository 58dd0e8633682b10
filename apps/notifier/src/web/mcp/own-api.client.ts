import type { Readable } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import { Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { parseListStart } from '@tocsin/http/server/json-body';
import type { FastifyInstance } from 'fastify';
import { ServerUrls } from '../../addresses/server-urls';

/**
 * Calls this notifier's API within the process, so that the API's validation, limits, and redaction apply. Each method
 * throws the API's error text if the status isn't 200.
 *
 * Calls within the process need no role. Only call read-only routes that any viewer may use.
 */
@Injectable()
export class OwnApiClient {
  constructor(
    private readonly host: HttpAdapterHost,
    private readonly urls: ServerUrls,
  ) {}

  /** Returns the JSON response to a `GET` request, or to a `POST` request if there is a body. */
  async read<Result>(path: string, body?: object): Promise<Result> {
    return (await json(await this.open(path, body))) as Result;
  }

  /** Calls `visit` for each item of a list. The list of alerts can be too large to parse at once, or even to keep. */
  async readList<Item>(path: string, visit: (item: Item) => void): Promise<void> {
    let unparsed: Buffer = Buffer.alloc(0);
    for await (const chunk of await this.open(path)) {
      const { elements, rest } = parseListStart(Buffer.concat([unparsed, chunk as Buffer]));
      for (const element of elements) visit(element as Item);
      unparsed = rest;
    }
  }

  private async open(path: string, body?: object): Promise<Readable> {
    const response = await this.host.httpAdapter.getInstance<FastifyInstance>().inject({
      url: this.urls.routePrefix + path,
      ...(body && { method: 'POST', body }),
      payloadAsStream: true,
    });
    if (response.statusCode === 200) return response.stream();
    throw new Error((await text(response.stream())).trim());
  }
}
