import { Injectable } from '@nestjs/common';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { Platform } from '@tocsin/state/instance/platform';
import { StateConnection } from '../../storage/connection/state-connection';
import { type Peer, type Peers, toPeer } from './peers';

/** Finds the other notifiers by their heartbeats. */
@Injectable()
export class LivePeers implements Peers {
  readonly selfName: string;
  private decoded: { instances: readonly Instance[]; peers: readonly Peer[] } = { instances: [], peers: [] };

  constructor(
    private readonly connection: StateConnection,
    platform: Platform,
  ) {
    this.selfName = platform.instance;
  }

  list(): readonly Peer[] {
    const instances = this.connection.listPeers();
    // This runs for every delivery, but the instances change only with a heartbeat.
    if (instances !== this.decoded.instances) this.decoded = { instances, peers: instances.map(toPeer) };
    return this.decoded.peers;
  }

  countNotifiers(): number {
    return this.connection.instances()?.live().length ?? 1;
  }
}
