import { Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { HttpClientOptions } from '@tocsin/http/client/http-client';
import { OutgoingContext } from '../receivers/sending/sender';
import { AddressOptions } from './address-options';
import { ServerUrls } from './server-urls';

/** Provides the notifier's own URLs and the context of its requests. */
@Module({
  providers: [
    ServerUrls,
    factory({
      provide: OutgoingContext,
      inject: [HttpClientOptions, AddressOptions, ServerUrls],
      useFactory: (client, { egress }, urls) => ({ ...client, egress, externalUrl: () => urls.external }),
    }),
  ],
  exports: [ServerUrls, OutgoingContext],
})
export class ServerUrlsModule {}
