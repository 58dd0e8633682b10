import { Module } from '@nestjs/common';
import { ConfigModule } from '../../config/config.module';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { sharedTable } from '../../storage/shared-rows/shared-table.provider';
import { ReadinessModule } from '../../cluster/readiness.module';
import { ENDED_SESSIONS, EndedSessionStore } from './ended-session';
import { LoginController } from './login.controller';
import { LoginService } from './login.service';
import { MeController } from './me.controller';
import { PeopleLoginsService } from './people-logins.service';
import { SessionsService } from './sessions.service';

/** Signs people in, and tells clients who they are. The HTTP server enforces the roles; see `AccessGate`. */
@Module({
  imports: [ConfigModule, ReadinessModule, ServerUrlsModule],
  controllers: [LoginController, MeController],
  providers: [sharedTable(EndedSessionStore, ENDED_SESSIONS), SessionsService, LoginService, PeopleLoginsService],
})
export class AccessModule {}
