/** Progress of the import from Alertmanager. `begun`: it was interrupted and can be repeated safely. */
export type ImportProgress = 'no' | 'begun' | 'done';

/** Stores the progress for all notifiers of an installation. */
export interface ImportProgressStore {
  read(): Promise<ImportProgress>;
  /** Resolves when the write is durable. */
  write(state: Exclude<ImportProgress, 'no'>): Promise<void>;
}
