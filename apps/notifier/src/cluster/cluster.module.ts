import { Module } from '@nestjs/common';
import { ClusterController } from './cluster.controller';

/** Shows the notifiers of an installation and the state that they share. */
@Module({ controllers: [ClusterController] })
export class ClusterModule {}
