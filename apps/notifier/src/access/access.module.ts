import { Module } from '@nestjs/common';
import { MeController } from './me.controller';

/** Tells clients who they are. */
@Module({ controllers: [MeController] })
export class AccessModule {}
