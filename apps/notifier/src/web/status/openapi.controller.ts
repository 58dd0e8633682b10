import { Controller, Get } from '@nestjs/common';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';

/** Serves the OpenAPI description of Tocsin's own API and of its webhooks. */
@Controller('api/tocsin/v1')
export class OpenApiController {
  @Get('openapi.json')
  @Requires('viewer')
  @Operation({
    id: 'getOpenApi',
    summary: 'Returns the OpenAPI description of this API and of webhooks',
    response: { type: 'object' },
  })
  async get(): Promise<object> {
    // The build bundles the file. Importing it on demand keeps its objects out of an idle notifier's heap.
    const { default: description } = await import('../../../../../docs/schemas/openapi.json');
    return description;
  }
}
