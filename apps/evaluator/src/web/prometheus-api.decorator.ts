import {
  applyDecorators,
  type ArgumentsHost,
  type CallHandler,
  Catch,
  createParamDecorator,
  type ExceptionFilter,
  type ExecutionContext,
  type NestInterceptor,
  UseFilters,
  UseInterceptors,
} from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { map, type Observable } from 'rxjs';
import { closedSignal, encodeEnvelope, PrometheusError, sendError } from './envelope.sender';

class EnvelopeInterceptor implements NestInterceptor {
  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    return next.handle().pipe(map((data) => encodeEnvelope(getReply(context), { status: 'success', data })));
  }
}

@Catch(PrometheusError)
export class PrometheusErrorFilter implements ExceptionFilter {
  catch(error: PrometheusError, host: ArgumentsHost): void {
    sendError(getReply(host), error);
  }
}

/**
 * Responds in the format of Prometheus' HTTP API. A handler returns the `data` of the response, or throws a
 * `PrometheusError`.
 */
export function PrometheusApi(): ClassDecorator & MethodDecorator {
  return applyDecorators(UseInterceptors(EnvelopeInterceptor), UseFilters(PrometheusErrorFilter));
}

/** Injects a signal that is aborted if the client disconnects before it has the whole response. */
export const ClosedSignal = createParamDecorator((_, context) => closedSignal(getReply(context)));

function getReply(host: ArgumentsHost): FastifyReply {
  return host.switchToHttp().getResponse();
}
