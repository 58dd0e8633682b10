import { Controller, ForbiddenException, Post, Res, ServiceUnavailableException } from '@nestjs/common';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import type { Identity } from '@tocsin/http/server/access/identity';
import type { FastifyReply } from 'fastify';
import { Platform } from '../instance/platform';
import type { SnapshotEntry } from './snapshot';
import { encodeSnapshot } from './snapshot-stream';

/** The options of the admin API. */
export abstract class AdminOptions {
  /** Absent or null if the admin API is off. Source: `--web.enable-admin-api`. */
  abstract readonly adminApi?: AdminApi | null;
}

/** What the admin API needs from outside the application. */
export interface AdminApi {
  /** Reads the rule states and pushed metrics that this process can reach. */
  readEvaluatorState(): AsyncIterable<SnapshotEntry>;
}

/** The part of a snapshot that only this application can provide. */
export abstract class SnapshotSource {
  /** Returns why no complete snapshot can be taken at the moment, or null if one can. */
  abstract unavailableBecause(): string | null;
  abstract readEntries(): AsyncIterable<SnapshotEntry>;
}

/** How long a client may stop reading before it is disconnected, because it blocks other backups. */
const STALL_LIMIT_MS = 60_000;

/** Streams a snapshot of the state to `tocsin backup`. */
@Controller()
export class SnapshotController {
  private isRunning = false;

  constructor(
    private readonly options: AdminOptions,
    private readonly source: SnapshotSource,
    private readonly platform: Platform,
    private readonly audit: AuditLog,
  ) {}

  /** Uses POST so that cross-origin requests are rejected and no cache stores the response. */
  @Post('-/snapshot')
  @Requires('admin', 'A backup')
  async snapshot(@Caller() caller: Identity, @Res() reply: FastifyReply): Promise<void> {
    const { adminApi } = this.options;
    if (!adminApi) throw new ForbiddenException('the admin API is disabled; start Tocsin with --web.enable-admin-api');
    const reason = this.isRunning ? 'another backup is running' : this.source.unavailableBecause();
    if (reason !== null) throw new ServiceUnavailableException(reason);

    const { build, backend, log } = this.platform;
    const header = { createdBy: build.version, createdAtMs: backend.clock.nowMs() };
    this.isRunning = true;
    // Recorded first, because a client that disconnects halfway has still read a part of the state.
    await this.audit.record(caller, { action: 'backup', summary: 'started a backup' });
    const body = encodeSnapshot(header, this.readEntries(adminApi), (error) => {
      this.isRunning = false;
      if (error === null) log.info('Snapshot sent', { durationMs: backend.clock.nowMs() - header.createdAtMs });
      else log.warn('Snapshot aborted; the backup has failed', { err: error });
    });
    reply.raw.setTimeout(STALL_LIMIT_MS, () => body.destroy(new Error('the client has stopped reading')));
    void reply.status(200).headers({ 'Content-Type': 'application/gzip', 'Cache-Control': 'no-store' }).send(body);
  }

  /**
   * Reads the notifier's state first and the evaluator's rule states last, so that the rule states are the newer part
   * of the snapshot. After a restore, the evaluator then resends any alerts that the notifier's part lacks.
   */
  private async *readEntries(adminApi: AdminApi): AsyncGenerator<SnapshotEntry> {
    yield* this.source.readEntries();
    yield* adminApi.readEvaluatorState();
  }
}
