import { Body, Controller, Get, Head, Param, Post, Query, Req } from '@nestjs/common';
import { OpenWithoutPassword } from '@tocsin/http/server/access/access.decorator';
import { HttpReply } from '@tocsin/http/server/http-reply';
import { KIB, MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyRequest } from 'fastify';
import { ButtonPressesService } from './button-presses.service';
import type { ButtonChat } from './chat-buttons.schema';
import { ConfirmationScreensService } from './confirmation-screens.service';
import type { LinkState } from './link-state';
import { LinkStatesService } from './link-states.service';
import { LinkedActionsService } from './linked-actions.service';
import { LinkedReassignmentService } from './linked-reassignment.service';
import { PhoneKeysService } from './phone-keys.service';

/**
 * Serves the links in notifications at `/a/TOKEN`. Email scanners open links, so only POST changes anything. `/a/slack`
 * and `/a/telegram` receive button presses from those chats, and Twilio posts the keys of a phone call to `?do=key`.
 */
@Controller('a')
export class LinksController {
  constructor(
    private readonly links: LinkStatesService,
    private readonly actions: LinkedActionsService,
    private readonly reassignment: LinkedReassignmentService,
    private readonly presses: ButtonPressesService,
    private readonly keys: PhoneKeysService,
    private readonly screens: ConfirmationScreensService,
  ) {}

  @Get(':token')
  @OpenWithoutPassword()
  async show(@Param('token') token: string): Promise<HttpReply> {
    return this.renderScreen(await this.links.look(token));
  }

  @Head(':token')
  @OpenWithoutPassword()
  async check(@Param('token') token: string): Promise<HttpReply> {
    return this.renderScreen(await this.links.look(token));
  }

  /** The token authorizes the request, so other origins, such as ntfy's web app, may send it. */
  @Post(':token')
  @OpenWithoutPassword()
  @RouteFlags({ allowsOtherOrigins: true })
  async act(@Param('token') token: string, @Query('do') what: unknown, @Body() body: unknown): Promise<HttpReply> {
    const form = new URLSearchParams(Buffer.isBuffer(body) ? body.toString() : '');
    switch (what) {
      case 'key':
        return new HttpReply({
          headers: { 'Content-Type': 'text/xml; charset=utf-8' },
          body: await this.keys.press(token, form.get('Digits')),
        });
      case 'reassign':
        return this.renderScreen(await this.reassignment.reassign(token));
      case 'unacknowledge':
        return this.renderScreen(await this.actions.unacknowledge(token));
      default:
        return this.renderScreen(await this.actions.act(token));
    }
  }

  /** Handles a button press in Slack. The body limit is high because Slack includes the whole message. */
  @Post('slack')
  @OpenWithoutPassword()
  @RouteFlags({ maxBodyBytes: MIB, allowsOtherOrigins: true, hasRawBody: true })
  pressedInSlack(@Req() request: FastifyRequest, @Body() body: unknown): Promise<HttpReply> {
    return this.pressed('slack', request, body);
  }

  @Post('telegram')
  @OpenWithoutPassword()
  @RouteFlags({ maxBodyBytes: 256 * KIB, allowsOtherOrigins: true, hasRawBody: true })
  pressedInTelegram(@Req() request: FastifyRequest, @Body() body: unknown): Promise<HttpReply> {
    return this.pressed('telegram', request, body);
  }

  private async pressed(chat: ButtonChat, { headers }: FastifyRequest, body: unknown): Promise<HttpReply> {
    const request = { headers, body: Buffer.isBuffer(body) ? body : Buffer.alloc(0) };
    const result = await this.presses.handle(chat, request);
    switch (result.kind) {
      case 'not configured':
        return new HttpReply({ status: 404, body: `The on-call file has no secret for the buttons of ${chat}.\n` });
      case 'refused':
        return new HttpReply({ status: 403, body: 'Rejected. See the Tocsin log for the reason.\n' });
      case 'accepted':
        return new HttpReply({ body: result.reply ?? undefined });
    }
  }

  private async renderScreen(state: LinkState): Promise<HttpReply> {
    const { status, html, nonce } = await this.screens.render(state);
    const headers = {
      'Content-Type': 'text/html; charset=utf-8',
      'Content-Security-Policy': `default-src 'none'; style-src 'nonce-${nonce}'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'`,
      'Cache-Control': 'no-store',
      'Referrer-Policy': 'no-referrer',
      'X-Content-Type-Options': 'nosniff',
      'Access-Control-Allow-Origin': '*',
    };
    return new HttpReply({ status, headers, body: html });
  }
}
