/**
 * Stores pushed groups over restarts, and shares them between the evaluators of an installation. Groups are opaque
 * texts, and all arguments and results are plain data, so calls can come from another thread.
 */
export interface PushedGroupStore {
  /** Whether other instances write to it, too. */
  readonly isShared: boolean;

  /** Returns the groups that changed after `position`, which an earlier call returned. Pass null to get all groups. */
  read(position: number | null): Promise<PushedGroupRows>;

  /**
   * Stores a group, or deletes it if `text` is null, and resolves once that is durable. Writes nothing unless the
   * stored revision equals `revision` (0 for a new group). Rejects if the store is unreachable.
   */
  write(id: string, revision: number, text: string | null): Promise<GroupWriteResult>;
}

/** The result of reading pushed groups from their store. Pass `position` to the next read to get later changes. */
export interface PushedGroupRows {
  /**
   * `all` if `groups` is the complete list, `changed` if it has only the changes, and `lost` if the store has lost data
   * since `position`.
   */
  readonly kind: 'all' | 'changed' | 'lost';
  readonly groups: readonly PushedGroupRow[];
  readonly position: number;
  /** The number of groups that were skipped because they are unreadable. Absent if there are none. */
  readonly unreadable?: number;
}

/** The stored form of one pushed group, or the record of its removal. */
export interface PushedGroupRow {
  readonly id: string;
  /** A counter that increases with every change to any group. */
  readonly revision: number;
  /** Null if the group was removed. */
  readonly text: string | null;
}

/**
 * The result of a write. `problem` says why a written group is only in memory so far. `outdated` means that the
 * revision didn't match; `stored` is then the current row, or null if the group doesn't exist.
 */
export type GroupWriteResult =
  | { readonly kind: 'written'; readonly revision: number; readonly problem: string | null }
  | { readonly kind: 'outdated'; readonly stored: PushedGroupRow | null };

/**
 * Parses a stored value of the form `REVISION TEXT`. If the value is corrupt, its leading digits still serve as the
 * revision, just as in the Lua script `writePushedGroup-2`, so that the next push can overwrite it.
 */
export function parseGroupRow(id: string, value: string): PushedGroupRow {
  const [digits = ''] = /^\d*/.exec(value) ?? [];
  const isWhole = digits !== '' && value[digits.length] === ' ';
  return { id, revision: Number(digits), text: isWhole ? value.slice(digits.length + 1) : value };
}
