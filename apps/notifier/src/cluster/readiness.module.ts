import { Module } from '@nestjs/common';
import { AlertsModule } from '../storage/alerts/alerts.module';
import { StateReadiness } from './state-readiness.service';

/** Provides the response of `/-/ready`, and tells the HTTP server when the API may be used. */
@Module({ imports: [AlertsModule], providers: [StateReadiness], exports: [StateReadiness] })
export class ReadinessModule {}
