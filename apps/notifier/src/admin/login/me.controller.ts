import { Controller, Get, Header } from '@nestjs/common';
import type { Me } from '@tocsin/api/access';
import { Caller, Permit } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { WebAccess } from '../../config/web-access.service';

/** `GET /api/tocsin/v1/me`: who the client is, and what it may do. */
@Controller('api/tocsin/v1/me')
export class MeController {
  constructor(private readonly access: WebAccess) {}

  @Get()
  @Permit({ kind: 'identified' })
  @RouteFlags({ isUnlimited: true })
  @Header('Cache-Control', 'no-store')
  @Operation({ id: 'getMe', summary: 'Returns your login and roles', response: 'Me' })
  get(@Caller() { login, via, person, roles, only, grants = [], received }: Identity): Me {
    const lists = only?.map((matchers) => matchers.map(({ name, op, value }) => ({ name, op, value })));
    return {
      login,
      via,
      person,
      roles,
      only: lists ?? null,
      provider: this.access.file?.provider ?? null,
      grants: grants.map(({ line, role, subject, name }) => ({ line, role, subject, name })),
      received: received ?? null,
    };
  }
}
