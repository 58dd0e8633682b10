import { randomBytes } from 'node:crypto';
import { Body, Controller, Get, Head, Inject, Param, Post, Query, Req, Res } from '@nestjs/common';
import { KIB, MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { DatasourceClient } from '../evaluator/datasource.client';
import type { ButtonChat } from '../on-call/chat-buttons.schema';
import type { ButtonPressesService, LinkedActionsService, LinkState } from '../on-call/linked-actions.service';
import { answerText, linkPage } from './link-page';

export interface LinksParts {
  readonly actions: Pick<LinkedActionsService, 'look' | 'act' | 'withdraw'>;
  readonly presses: Pick<ButtonPressesService, 'handle'>;
  readonly externalUrl: () => string;
  readonly nowMs: () => number;
}

export const LINKS_PARTS = Symbol('LinksParts');

/** `/a/TOKEN`: the links in notifications. Scanners of mail servers open them, so only `POST` changes something. `/a/slack` and
 *  `/a/telegram` are for the buttons in these chats. */
@Controller('a')
export class LinksController {
  constructor(
    @Inject(LINKS_PARTS) private readonly parts: LinksParts,
    @Inject(DatasourceClient) private readonly datasource: Pick<DatasourceClient, 'graphOf'>,
  ) {}

  @Get(':token')
  async show(@Param('token') token: string, @Res() reply: FastifyReply): Promise<void> {
    await this.answer(reply, await this.parts.actions.look(token));
  }

  @Head(':token')
  async check(@Param('token') token: string, @Res() reply: FastifyReply): Promise<void> {
    await this.answer(reply, await this.parts.actions.look(token));
  }

  /** The token is the permission: pages of other origins do not know it, and ntfy's web app is one. */
  @Post(':token')
  @RouteFlags({ hasOwnPermission: true })
  async act(@Param('token') token: string, @Query('do') what: unknown, @Res() reply: FastifyReply): Promise<void> {
    await this.answer(reply, await this.parts.actions[what === 'withdraw' ? 'withdraw' : 'act'](token));
  }

  /** The body contains the whole message with the button. */
  @Post('slack')
  @RouteFlags({ maxBodyBytes: MIB, hasOwnPermission: true, hasRawBody: true })
  pressedInSlack(@Req() request: FastifyRequest, @Body() body: unknown, @Res() reply: FastifyReply): Promise<void> {
    return this.pressed('slack', request, body, reply);
  }

  @Post('telegram')
  @RouteFlags({ maxBodyBytes: 256 * KIB, hasOwnPermission: true, hasRawBody: true })
  pressedInTelegram(@Req() request: FastifyRequest, @Body() body: unknown, @Res() reply: FastifyReply): Promise<void> {
    return this.pressed('telegram', request, body, reply);
  }

  private async pressed(
    chat: ButtonChat,
    { headers }: FastifyRequest,
    body: unknown,
    reply: FastifyReply,
  ): Promise<void> {
    const request = { headers, body: Buffer.isBuffer(body) ? body : Buffer.alloc(0) };
    const result = await this.parts.presses.handle(chat, request);
    switch (result.kind) {
      case 'not configured':
        return void reply.status(404).send(`The on-call file has no secret for the buttons of ${chat}.\n`);
      case 'refused':
        return void reply.status(403).send('Not accepted: the log of Tocsin says why.\n');
      case 'something else':
        return void reply.status(200).send();
      case 'pressed':
        return void reply.status(200).send(result.answer(answerText(result.state, this.parts.nowMs())));
    }
  }

  private async answer(reply: FastifyReply, state: LinkState): Promise<void> {
    const { externalUrl, nowMs } = this.parts;
    const nonce = randomBytes(16).toString('base64url');
    // An outdated link gives no right to the metrics of later alerts.
    const [first] = 'alerts' in state && state.kind !== 'outdated' ? state.alerts : [];
    const graph = first === undefined ? null : await this.datasource.graphOf(first);
    const { status, html } = linkPage(state, { externalUrl: externalUrl(), nonce, nowMs: nowMs(), graph });
    void reply
      .status(status)
      .headers({
        'Content-Type': 'text/html; charset=utf-8',
        'Content-Security-Policy': `default-src 'none'; style-src 'nonce-${nonce}'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'`,
        'Cache-Control': 'no-store',
        'Referrer-Policy': 'no-referrer',
        'X-Content-Type-Options': 'nosniff',
        'Access-Control-Allow-Origin': '*',
      })
      .send(html);
  }
}
