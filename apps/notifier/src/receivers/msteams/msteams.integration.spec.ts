import type { Answer } from '@tocsin/http/testing/http-peer';
import { httpIntegrationContract } from '../../notifications/integration.contract';
import { builtIntegration } from '../testing/built-integration';

const teamsError =
  (status: number): Answer =>
  (_, response) =>
    response.end(`Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error ${status}`);

httpIntegrationContract({
  kind: 'msteams',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'msteams',
      {
        webhook_url: `${address}/${secret}`,
        text: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: (_, response) => response.end('1'),
  retried: [500, 503],
  rejected: [400, 401, 404, 429],
  refusals: [
    ['too many requests', teamsError(429), 'retryable'],
    ['server error', teamsError(500), 'retryable'],
    ['too large', teamsError(413), 'rejected'],
  ],
  tooLarge: ([request]) =>
    request && Buffer.byteLength(request.body) > 28 * 1024 ? `${request.body.length}` : undefined,
});
