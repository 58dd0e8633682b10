import { createParamDecorator } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { badRequest } from './http.errors';
import { onRequestEnd } from './request-end';

/** The error filter doesn't log this as a failure. */
const REQUEST_ENDED = badRequest('the request has ended');

/** Injects a signal that is aborted once no one waits for the handler: the client has gone, or the time is up. */
export const EndedSignal = createParamDecorator((_, context): AbortSignal => {
  const { request, raw } = context.switchToHttp().getResponse<FastifyReply>();
  const ended = new AbortController();
  onRequestEnd(request.raw, raw, () => ended.abort(REQUEST_ENDED));
  return ended.signal;
});
