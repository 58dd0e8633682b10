import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { retryConflicts } from '@tocsin/notifier/storage/shared-rows/change-rows.service';
import { type Note, NoteStore } from './note';

const CLEANUP_INTERVAL_MS = 60_000;
const RETENTION_MS = 3_600_000;

/** Stores notes, and deletes each one an hour after its last change. */
@Injectable()
export class NotesService {
  private readonly cleanup: PeriodicTask;

  constructor(
    private readonly store: NoteStore,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.cleanup = new PeriodicTask({
      clock,
      delayMs: () => CLEANUP_INTERVAL_MS,
      round: () => this.deleteOld(),
      report: { log, failed: 'Cannot delete old notes', recovered: 'Old notes can be deleted again' },
    });
  }

  @OnStart('workers')
  start(): void {
    this.cleanup.start();
  }

  @OnStop('workers', 'cleanup of notes')
  stop(): Promise<void> {
    return this.cleanup.stop();
  }

  list(): Note[] {
    return [...this.store.values()];
  }

  /** Creates or replaces a note. Resolves when it is stored. */
  async save(id: string, text: string): Promise<void> {
    await retryConflicts(`note ${id}`, () => {
      const known = this.store.get(id);
      // The time must increase with each change, even within one millisecond.
      const changedAtMs = Math.max(this.clock.nowMs(), (known?.changedAtMs ?? 0) + 1);
      const row = { ...known, id, text, changedAtMs };
      return this.store.write([{ kind: 'store', expectedVersion: known?.version ?? 0, row }]);
    });
  }

  private async deleteOld(): Promise<void> {
    const beforeMs = this.clock.nowMs() - RETENTION_MS;
    const old = [...this.store.values()].filter((note) => note.changedAtMs <= beforeMs);
    // With the version, the deletion spares a note that someone changes at this moment.
    for (const { id, version } of old) await this.store.write([{ kind: 'delete', id, expectedVersion: version }]);
  }
}
