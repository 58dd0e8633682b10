import { getOrAdd } from '@tocsin/common/collections';
import { hasEntries } from '@tocsin/common/records';
import { unquote } from '@tocsin/go/text/quote';
import { type Labels, createLabels, NO_LABELS } from '@tocsin/labels/label-set';
import { groupId, type Route, type RouteTree } from '../../routing/route';
import type { RecordChange } from '../../storage/notifications/notification-log';
import { type DeliveredNotification, NO_RECORD } from '../../storage/notifications/notification-record';
import type { Silence } from '../../suppression/silences/silence';
import type { SavedNotification, SavedSilence } from './snapshot';

/** Returns the silences that are still within Alertmanager's retention, even if they have ended. */
export function unexpiredSilences(saved: readonly SavedSilence[], nowMs: number): Silence[] {
  return saved.filter(({ expiresAtMs }) => expiresAtMs > nowMs).map(({ silence }) => silence);
}

/**
 * The notification log records to write for one imported group. They expire at `expiresAtMs`, unless the group is
 * notified again.
 */
export interface ImportedGroup {
  readonly groupId: string;
  readonly changes: RecordChange[];
  expiresAtMs: number;
}

type UnmappedEntry = Pick<SavedNotification, 'groupKey' | 'integration'>;

/** The notification records to write for an imported notification log, and the entries that are skipped. */
interface RecordPlan {
  readonly groups: readonly ImportedGroup[];
  /** Number of notifications that Alertmanager would have deleted by now. */
  readonly expired: number;
  /** Notifications whose group or integration does not exist in the configuration. */
  readonly unmapped: readonly UnmappedEntry[];
}

/** Converts Alertmanager's notification log into records for the groups that have the same keys. */
export function planRecords(
  saved: readonly SavedNotification[],
  routes: RouteTree,
  isIntegration: (key: string) => boolean,
  nowMs: number,
): RecordPlan {
  const lookup = new GroupKeyLookup(routes);
  const groups = new Map<string, ImportedGroup>();
  const unmapped: UnmappedEntry[] = [];
  let expired = 0;
  for (const notification of saved) {
    const { groupKey, receiver, integration, expiresAtMs } = notification;
    if (expiresAtMs <= nowMs) {
      expired++;
      continue;
    }
    const groupIds = isIntegration(integration) ? lookup.groupIds(groupKey, receiver) : [];
    if (groupIds.length === 0) unmapped.push({ groupKey, integration });
    for (const groupId of groupIds) {
      const group = getOrAdd(groups, groupId, () => ({ groupId, changes: [], expiresAtMs }));
      group.changes.push(toRecordChange(notification, nowMs));
      group.expiresAtMs = Math.max(group.expiresAtMs, expiresAtMs);
    }
  }
  return { groups: [...groups.values()], expired, unmapped };
}

function toRecordChange(
  { integration, atMs, firing, resolved, receiverData }: SavedNotification,
  nowMs: number,
): RecordChange {
  const hasData = hasEntries(receiverData);
  const lastNotified: DeliveredNotification = {
    sequence: nowMs,
    atMs,
    firing,
    resolved,
    hashing: 'xxhash',
    awaited: firing,
    ...(hasData && { receiverData }),
  };
  return { integration, expectedRevision: 0, record: { ...NO_RECORD, sequence: nowMs, lastNotified } };
}

/** Finds groups by Alertmanager's group key, such as `{}/{severity="critical"}:{alertname="x", job="y"}`. */
export class GroupKeyLookup {
  private readonly byKey: ReadonlyMap<string, readonly Route[]>;

  constructor(tree: RouteTree) {
    this.byKey = Map.groupBy(tree.byId.values(), ({ key }) => key);
  }

  /** IDs of the groups with this key and receiver. There are several if routes have the same key. */
  groupIds(key: string, receiver: string): string[] {
    const found: string[] = [];
    // `:{` separates the route key from the labels, but matchers in the route key can contain it, too.
    for (let end = key.indexOf(':{'); end !== -1; end = key.indexOf(':{', end + 1)) {
      const routes = this.byKey.get(key.slice(0, end));
      const labels = routes && parseLabelSet(key.slice(end + 1));
      if (!routes || !labels) continue;
      for (const route of routes) {
        if (route.receiver === receiver && isGrouping(route, labels)) found.push(groupId(route, labels));
      }
    }
    return found;
  }
}

/** Returns whether the route groups by these labels. If not, the key comes from an older configuration. */
function isGrouping({ groupBy }: Route, labels: Labels): boolean {
  return groupBy === 'all' || Object.keys(labels).every((name) => groupBy.includes(name));
}

/** Parses `{name="value", …}` as written by `formatLabelSet`. Null if the text is malformed. */
export function parseLabelSet(text: string): Labels | null {
  if (text === '{}') return NO_LABELS;
  if (!text.startsWith('{')) return null;
  const pairs: [string, string][] = [];
  let at = 1;
  while (at < text.length) {
    const [whole, name = '', quoted = ''] = pair.exec(text.slice(at)) ?? [''];
    const value = unquote(quoted);
    if (value === null) return null;
    pairs.push([name, value]);
    at += whole.length;
  }
  return text.endsWith('}') ? createLabels(pairs) : null;
}

/** Matches one label at the start of the text: its name, its quoted value, and the following comma or closing brace. */
const pair = /^(.+?)=("(?:[^"\\]|\\.)*")(?:, |}$)/s;
