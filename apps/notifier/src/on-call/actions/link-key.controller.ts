import { Controller, Post } from '@nestjs/common';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Parsed } from '@tocsin/http/requests/request.pipe';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { Operation } from '@tocsin/http/server/operation.decorator';
import * as z from 'zod';
import { LinkKeyService } from './link-key.store';

const revocation = z.object({ revokedAt: z.string().describe('When the key was replaced, in RFC 3339 format.') });

/** Serves the endpoint that revokes all signed links by replacing their key. */
@Controller('api/tocsin/v1/links')
export class LinkKeyController {
  constructor(private readonly key: LinkKeyService) {}

  @Post('revoke')
  @Requires('admin', 'Revoking links')
  @Operation({
    id: 'revokeLinks',
    summary:
      'Replaces the signing key, which revokes the links and buttons of all earlier notifications and the links to calendars',
    response: revocation,
  })
  async revoke(@Caller() caller: Identity): Promise<Parsed<typeof revocation>> {
    const revokedAtMs = await this.key.replace(caller);
    return { revokedAt: formatRfc3339Millis(revokedAtMs) };
  }
}
