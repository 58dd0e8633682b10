import { applyOverrides, type OverrideStore } from '../on-call/live-override';
import type { ActiveConfig } from '../pipeline/active-config';
import type { EarlyFlushesService } from '../pipeline/flush/early-flushes.service';

/** Keeps the table of live overrides laid over the running configuration. A reload carries the overrides over. */
export class OverrideFollower {
  private isPaging = false;

  constructor(
    private readonly active: Pick<ActiveConfig, 'config'>,
    private readonly store: Pick<OverrideStore, 'values' | 'onChange'>,
    private readonly earlyFlushes: Pick<EarlyFlushesService, 'rememberAll'>,
  ) {}

  /** Applies the overrides now and after each change. Call it before the first flush. */
  follow(): void {
    this.apply();
    this.store.onChange((changes) => {
      this.apply();
      // Only overrides that ended long ago are deleted.
      if (this.isPaging && changes.some(({ after }) => after !== null)) void this.earlyFlushes.rememberAll();
    });
  }

  /** From now on, each change flushes the active escalations, which pages whoever has come on call. */
  startPaging(): void {
    this.isPaging = true;
  }

  private apply(): void {
    this.active.config = applyOverrides(this.active.config, this.store.values());
  }
}
