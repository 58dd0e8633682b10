import { unquote } from '@tocsin/go/text/quote';
import { type Labels, labelsOf, NO_LABELS } from '@tocsin/labels/label-set';
import { groupId, type Route, routesByKey, type RouteTree } from '../routing/route';

/** Finds groups by Alertmanager's group key, such as `{}/{severity="critical"}:{alertname="x", job="y"}`. */
export class GroupKeyLookup {
  private readonly byKey: ReadonlyMap<string, readonly Route[]>;

  constructor(tree: RouteTree) {
    this.byKey = routesByKey(tree);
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

/** Whether the route groups by these labels. If not, the key comes from an older configuration. */
function isGrouping({ groupBy }: Route, labels: Labels): boolean {
  return groupBy === 'all' || Object.keys(labels).every((name) => groupBy.includes(name));
}

/** Parses `{name="value", …}` as written by `labelSetText`. Null: invalid. */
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
  return text.endsWith('}') ? labelsOf(pairs) : null;
}

/** A name of any characters and its quoted value, followed by a comma or the end. */
const pair = /^(.+?)=("(?:[^"\\]|\\.)*")(?:, |}$)/s;
