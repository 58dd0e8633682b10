import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Home } from '@tocsin/http/server/home.controller';
import { Platform } from '@tocsin/state/instance/platform';
import { ConfigModule } from '../../config/config.module';
import { InitialConfig } from '../../config/initial-config.loader';
import { WebAccess } from '../../config/web-access.service';
import { AddressOptions } from '../../addresses/address-options';
import { ServerUrls } from '../../addresses/server-urls';
import { ServerUrlsModule } from '../../addresses/server-urls.module';
import { HttpMetrics } from './http.metrics';
import { OpenPorts, openPorts } from './open-ports.client';
import { WebUiFiles } from './web-ui-files.loader';
import { WebUiController } from './web-ui.controller';

const HOME_LINKS = ['-/ready', 'metrics', 'api/v2/status', 'api/v2/openapi.json'];

/** Opens the ports, measures requests, and serves the web UI. */
@Module({
  imports: [ConfigModule, ServerUrlsModule],
  controllers: [WebUiController],
  providers: [
    HttpMetrics,
    WebUiFiles,
    // `InitialConfig` is injected so that the ports stay closed if the configuration is invalid.
    factory({
      provide: OpenPorts,
      inject: [AddressOptions, ServerUrls, WebAccess, InitialConfig],
      useFactory: ({ listen }, urls, { guard }, _config) => openPorts(listen, guard?.isSecure ?? false, urls),
    }),
    factory({
      provide: Home,
      inject: [Platform],
      useFactory: ({ build }) => ({ name: 'Tocsin notifier', version: build.version, links: HOME_LINKS }),
    }),
  ],
  exports: [OpenPorts, HttpMetrics],
})
export class WebModule {}
