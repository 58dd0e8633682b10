import { Injectable } from '@nestjs/common';
import type { AppError } from '@tocsin/common/errors/app-error';
import { isPersistenceOnlyError } from '@tocsin/common/errors/disk.errors';
import { Clock } from '@tocsin/common/time/clock';
import { GO_ZERO_TIME_MS } from '@tocsin/go/time/rfc3339';
import { getLabelNameMode } from '../../routing/matchers.schema';
import { retryConflicts } from '../../storage/shared-rows/change-rows.service';
import { expireSilence, planSilence, type SilenceDraft, type SilencePlan, toRetryUpdate } from './change-silence';
import { isHead, planFirstHandoff, type SeriesPlan, toNewRow, toSeriesEdit, validateSchedule } from './recurring';
import { SeriesService } from './recurring.service';
import {
  getSilenceState,
  hasMatchers,
  type Silence,
  type SilenceFilter,
  sortSilences,
  type StoredSilence,
} from './silence';
import { SilenceReportService } from './silence-report.service';
import { SilenceStore, type SilenceView, type SilenceWrite } from './silence-store';
import { SilencesOptions } from './silences-options';
import { SilencesMetrics } from './silences.metrics';
import { getSilenceSizeBytes, validateSilence } from './validate-silence';

/** Creates the IDs of new silences. */
export abstract class SilenceIds {
  abstract next(): string;
}

type NotStored =
  | { kind: 'not-found' }
  /** `message` is shown to the client. */
  | { kind: 'refused'; message: string };

type SetSilenceResult = { kind: 'stored'; id: string } | NotStored;
/** The result of saving several silences. `ids` are in the order in which the silences were passed to `setAll`. */
type SetSilencesResult = { kind: 'stored'; ids: readonly string[] } | NotStored;
type CreateOnceResult = SetSilenceResult | { kind: 'exists'; silence: Silence };

interface PlannedChange extends SeriesPlan {
  /** The silence that the plan updates or replaces. Null if there is none. */
  readonly known: StoredSilence | null;
}

/** Creates, updates, expires, and finds silences. Source: Alertmanager `silence.Silences`. */
@Injectable()
export class SilencesService {
  /** The IDs of silences that are in effect although their clients got an error, because the disk write failed. */
  private readonly notConfirmed = new Set<string>();

  constructor(
    private readonly options: SilencesOptions,
    private readonly store: SilenceStore,
    private readonly series: SeriesService,
    private readonly ids: SilenceIds,
    private readonly report: SilenceReportService,
    private readonly metrics: SilencesMetrics,
    private readonly clock: Clock,
  ) {}

  get silences(): SilenceView {
    return this.store;
  }

  get(id: string): StoredSilence | null {
    return this.metrics.query(1, () => this.store.get(id) ?? null);
  }

  /** Returns the matching silences in the order in which the API lists them. */
  query({ matchers, states }: SilenceFilter): readonly StoredSilence[] {
    const nowMs = this.clock.nowMs();
    return this.metrics.query(this.store.size, () => {
      const found = [...this.store.values()].filter(
        (silence) => states.has(getSilenceState(silence, nowMs)) && hasMatchers(silence, matchers),
      );
      return sortSilences(found, nowMs);
    });
  }

  /**
   * Creates a silence, or updates the silence whose ID is `draft.id`, and resolves once the change is durable. `by` is
   * the user, if known.
   */
  async set(draft: SilenceDraft, by?: string): Promise<SetSilenceResult> {
    const result = await this.setAll([draft], by);
    if (result.kind !== 'stored') return result;
    const [id = ''] = result.ids;
    return { kind: 'stored', id };
  }

  /** Stores several silences like `set`. If any is rejected, nothing changes. */
  setAll(drafts: readonly SilenceDraft[], by?: string): Promise<SetSilencesResult> {
    return retryConflicts<SetSilencesResult>(`silence ${drafts.map(({ id }) => id).join(', ')}`, async () => {
      const nowMs = this.clock.nowMs();
      if (drafts.some(({ id }) => this.isHandoffDue(id, nowMs))) return this.handOff();
      const changes: PlannedChange[] = [];
      for (const draft of drafts) {
        const change = this.plan(this.withoutRepetition(draft, nowMs), nowMs, { by });
        if ('kind' in change) return change;
        changes.push(change);
      }
      return this.write(changes, nowMs);
    });
  }

  /**
   * Creates a silence with this ID, unless any notifier already has. Either way, it resolves once the silence is
   * durable. `checkNew` runs only if the silence doesn't exist, and throws to prevent its creation.
   */
  createOnce(id: string, draft: SilenceDraft, checkNew: () => void): Promise<CreateOnceResult> {
    return retryConflicts<CreateOnceResult>(`silence ${id}`, async () => {
      const known = this.store.get(id);
      if (known !== undefined) return this.confirm(known);
      checkNew();
      const nowMs = this.clock.nowMs();
      const change = this.plan(draft, nowMs, { newId: id });
      if ('kind' in change) return change;
      const result = await this.write([change], nowMs);
      return result !== 'conflict' && result.kind === 'stored' ? { kind: 'stored', id } : result;
    });
  }

  /**
   * Expires a silence unless it has already expired, and resolves once that is durable. `by` is the user, if known, and
   * `because` is set if Tocsin expires it automatically.
   */
  expire(id: string, by?: string, because?: 'resolved'): Promise<'expired' | 'not-found'> {
    return retryConflicts<'expired' | 'not-found'>(`silence ${id}`, async () => {
      const nowMs = this.clock.nowMs();
      if (this.isHandoffDue(id, nowMs)) return this.handOff();
      const known = this.store.get(id);
      if (known === undefined) return 'not-found';
      const expired = expireSilence(known, nowMs, by);
      if (expired === null) return 'expired';
      const write: SilenceWrite = { kind: 'store', expectedVersion: known.version, row: expired };
      const result = await this.store.write([write]).catch(keepErrorIfApplied);
      if (result === 'conflict') return 'conflict';
      this.report.expired(expired, because, nowMs);
      if (result instanceof Error) throw result;
      return 'expired';
    });
  }

  /** Stores and reports the changes, all or none. Throws if they are in effect but not durable. */
  private async write(changes: readonly PlannedChange[], nowMs: number): Promise<SetSilencesResult | 'conflict'> {
    const plans = changes.map(({ plan }) => plan);
    const following = changes.flatMap((change) => change.following);
    const writes = [...changes.flatMap(({ plan, known }) => toWrites(plan, known)), ...following.map(toNewRow)];
    const { maxSilences } = this.options;
    const maxCount = maxSilences === null ? undefined : maxSilences + following.length;
    const result = await this.store.write(writes, maxCount).catch(keepErrorIfApplied);
    if (result === 'limit') return { kind: 'refused', message: this.tooManyText() };
    if (result === 'conflict') return 'conflict';
    for (const plan of plans) this.report.stored(plan, nowMs);
    for (const silence of following) this.report.stored({ kind: 'created', silence }, nowMs);
    const ids = plans.map(({ silence }) => silence.id);
    if (result !== 'written') {
      for (const { kind, silence } of plans) if (kind !== 'updated') this.notConfirmed.add(silence.id);
      throw result;
    }
    for (const id of ids) this.notConfirmed.delete(id);
    return { kind: 'stored', ids };
  }

  /** Writes a silence again as it is, because the copy in memory may be outdated or may not have reached the disk. */
  private async confirm({ version, ...silence }: StoredSilence): Promise<CreateOnceResult | 'conflict'> {
    const result = await this.store.write([{ kind: 'store', expectedVersion: version, row: silence }]);
    if (result === 'conflict') return 'conflict';
    this.notConfirmed.delete(silence.id);
    return { kind: 'exists', silence };
  }

  /** Returns whether an occurrence has begun, but still has the schedule. Changing it now would change its series. */
  private isHandoffDue(id: string, nowMs: number): boolean {
    const known = this.store.get(id);
    return known !== undefined && isHead(known) && known.startsAtMs <= nowMs;
  }

  /** Continues the series, and then makes `retryConflicts` start over with the new rows. */
  private async handOff(): Promise<'conflict'> {
    await this.series.continueAll().catch(keepErrorIfApplied);
    return 'conflict';
  }

  /** Turns the retry of a request that got an error into an update, so that it doesn't create a second silence. */
  private withoutRepetition(draft: SilenceDraft, nowMs: number): SilenceDraft {
    const known = this.store.get(draft.id);
    const isNew = known === undefined ? draft.id === '' : known.endsAtMs <= nowMs;
    if (!isNew) return draft;
    for (const id of this.notConfirmed) {
      const created = this.store.get(id);
      if (created === undefined) this.notConfirmed.delete(id);
      const repetition = created && toRetryUpdate(draft, created, nowMs);
      if (repetition) return repetition;
    }
    return draft;
  }

  private plan(
    draft: SilenceDraft,
    nowMs: number,
    { by, newId }: { by?: string | undefined; newId?: string },
  ): PlannedChange | NotStored {
    const known = this.store.get(draft.id) ?? null;
    const dated = draft.startsAtMs === GO_ZERO_TIME_MS ? { ...draft, startsAtMs: nowMs } : draft;
    const reason = validateSilence(dated, getLabelNameMode(this.options));
    if (reason !== null) return { kind: 'refused', message: reason };
    if (known === null && draft.id !== '') return { kind: 'not-found' };
    const edit = known === null ? ({ ok: true, draft: dated } as const) : toSeriesEdit(dated, known, this.store);
    if (!edit.ok) return { kind: 'refused', message: edit.message };
    const plan = planSilence(edit.draft, known, newId ?? this.ids.next(), nowMs, by);
    const problem = validateSchedule(edit.draft, nowMs) ?? this.exceededLimit(plan);
    if (problem !== null) return { kind: 'refused', message: problem };
    return { ...planFirstHandoff(plan, dated.endsAtMs - dated.startsAtMs, this.store), known };
  }

  /** Returns the error for an exceeded limit, or null. The store checks the number of silences again when it writes. */
  private exceededLimit({ kind, silence }: SilencePlan): string | null {
    const { maxSilences, maxSilenceBytes, dataRetentionMs } = this.options;
    if (kind !== 'updated' && maxSilences !== null && this.store.size + 1 > maxSilences) return this.tooManyText();
    if (maxSilenceBytes === null) return null;
    const bytes = getSilenceSizeBytes(silence, dataRetentionMs);
    if (bytes <= maxSilenceBytes) return null;
    return `silence exceeded maximum size: ${bytes} bytes (limit: ${maxSilenceBytes} bytes)`;
  }

  private tooManyText(): string {
    return `exceeded maximum number of silences: ${this.store.size} (limit: ${this.options.maxSilences})`;
  }
}

/** Returns the error of a write that took effect without becoming durable, and rethrows any other error. */
function keepErrorIfApplied(error: unknown): AppError {
  if (isPersistenceOnlyError(error)) return error;
  throw error;
}

function toWrites(plan: SilencePlan, known: StoredSilence | null): SilenceWrite[] {
  const version = known?.version ?? 0;
  if (plan.kind === 'updated') return [{ kind: 'store', expectedVersion: version, row: plan.silence }];
  const created: SilenceWrite = { kind: 'store', expectedVersion: 0, row: plan.silence };
  if (plan.kind === 'created' || plan.expired === null) return [created];
  return [{ kind: 'store', expectedVersion: version, row: plan.expired }, created];
}
