import { didYouMean } from '@tocsin/common/errors/input-errors';
import { getFieldDecoders } from '@tocsin/config/decode';
import { getSourceText, getStartOffset, type YamlDocument, type YamlLocation } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { type Matcher, formatMatcher } from '@tocsin/labels/matchers/matcher';
import { type MatcherMode, parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { isMap, isScalar, isSeq, type Pair } from 'yaml';
import { receiver as receiverDecoder } from '../receivers/receiver.schema';
import { combineMatchers } from '../routing/matchers.schema';
import { hasSameMatchers } from '../suppression/silences/silence';
import type { ConfigError } from './ignored-settings';

/**
 * Merges the extensions file into the `alertmanager.yml` document, so that the usual code validates and shows its
 * settings. Returns the conflicts that it finds.
 */
export function addExtensions(main: YamlDocument, extensions: YamlDocument, matcherMode: MatcherMode): ConfigError[] {
  const { node } = extensions.root;
  if (node === null || !isMap(main.root.node)) return [];
  if (!isMap(node)) return [extensions.finding([], 'expected global, receivers or routes')];
  main.adoptAliases(extensions);
  const merge = new Merge(main, matcherMode);
  const global = main.at(main.root, 'global');
  for (const setting of node.items) {
    const key = getKeyName(setting);
    const value = main.at(extensions.root, key);
    if (key === 'receivers') merge.addToReceivers(value);
    else if (key === 'routes') merge.addToRoutes(value);
    else if (key === 'global' && isMap(global?.node)) merge.addSettings([global], listSettings(value));
    else merge.addSettings([main.root], [setting]);
  }
  return merge.findings;
}

interface WrittenRoute {
  readonly place: YamlLocation;
  readonly receiver: string;
  readonly matchers: readonly Matcher[];
}

class Merge {
  readonly findings: ConfigError[] = [];

  constructor(
    private readonly main: YamlDocument,
    private readonly matcherMode: MatcherMode,
  ) {}

  addToReceivers(list: YamlLocation | undefined): void {
    const places = this.main.itemsAt(this.main.root, 'receivers');
    const receivers = new Map(places.map((place) => [this.main.textAt(place, 'name'), place]));
    for (const entry of this.main.itemsAt(list)) {
      const name = this.main.textAt(entry, 'name');
      const receiver = receivers.get(name);
      if (receiver === undefined) {
        this.reportIgnorable(entry, `no receiver is called ${quote(name)}${didYouMean(name, receivers.keys())}`);
        continue;
      }
      for (const setting of listSettings(entry, ['name'])) {
        const key = getKeyName(setting);
        if (key.endsWith('_configs')) this.addIntegrations(receiver, setting, this.main.at(entry, key));
        else this.addSettings([receiver], [setting]);
      }
    }
  }

  /**
   * Merges a `<kind>_configs` setting from the extensions file into a receiver. A map adds its settings to all of the
   * receiver's integrations of that kind. A list adds new integrations, which is only allowed for kinds that
   * Alertmanager doesn't have.
   */
  private addIntegrations(receiver: YamlLocation, setting: Pair, settings: YamlLocation | undefined): void {
    const key = getKeyName(setting);
    const integrations = this.main.itemsAt(receiver, key);
    if (settings === undefined) return;
    if (integrations.length === 0 && getFieldDecoders(receiverDecoder)[key]?.isTocsinOnly && isSeq(settings.node))
      this.addSettings([receiver], [setting]);
    else if (integrations.length === 0) this.reportIgnorable(settings, `the receiver has no ${key}`);
    else if (isMap(settings.node)) this.addSettings(integrations, listSettings(settings));
    else
      this.findings.push(
        this.main.findingAt(settings, `expected a map: its settings apply to all ${key} of the receiver`),
      );
  }

  addToRoutes(list: YamlLocation | undefined): void {
    const routes = Map.groupBy(this.routesBelow(this.main.at(this.main.root, 'route')), ({ receiver }) => receiver);
    for (const entry of this.main.itemsAt(list)) {
      const { receiver, matchers } = this.written(entry);
      const hasMatchers = this.main.at(entry, 'matchers') !== undefined;
      const found = (routes.get(receiver) ?? []).filter(
        (route) => !hasMatchers || hasSameMatchers([route.matchers], [matchers]),
      );
      if (found.length === 0) {
        const suffix = hasMatchers ? ` and the matchers ${matchers.map(formatMatcher).join(', ')}` : '';
        this.reportIgnorable(entry, `no route has receiver ${quote(receiver)}${suffix}`);
      }
      const places = found.map(({ place }) => place);
      this.addSettings(places, listSettings(entry, ['receiver', 'matchers']));
    }
  }

  /** Adds the settings to each target, and reports those that the main file already sets. */
  addSettings(targets: readonly YamlLocation[], settings: readonly Pair[]): void {
    for (const target of targets) {
      if (!isMap(target.node)) continue;
      const present = new Map(this.main.entriesAt(target).map((entry) => [entry.key, entry.keyOffset]));
      for (const setting of settings) {
        const other = present.get(getKeyName(setting));
        if (other === undefined) target.node.items.push(setting);
        else {
          const { line } = this.main.position(other);
          const message = `${quote(getKeyName(setting))} is already set in line ${line} of the main file`;
          this.reportIgnorable({ ...target, offset: getStartOffset(setting.key) }, message);
        }
      }
    }
  }

  private *routesBelow(place: YamlLocation | undefined): Generator<WrittenRoute> {
    if (place === undefined) return;
    yield this.written(place);
    for (const child of this.main.itemsAt(place, 'routes')) yield* this.routesBelow(child);
  }

  private written(place: YamlLocation): WrittenRoute {
    const pairs = (key: string) =>
      Object.fromEntries(this.main.entriesAt(place, key).map((entry) => [entry.key, this.main.textAt(entry.value)]));
    const lists = this.main
      .itemsAt(place, 'matchers')
      .map((item) => parseMatchers(this.main.textAt(item), this.matcherMode));
    const matchers = lists.flatMap((parsed) => (parsed.ok ? parsed.matchers : []));
    const receiver = this.main.textAt(place, 'receiver');
    try {
      return {
        place,
        receiver,
        matchers: combineMatchers({ match: pairs('match'), matchRe: pairs('match_re'), matchers }),
      };
    } catch {
      // An invalid regex is reported when the route is decoded.
      return { place, receiver, matchers };
    }
  }

  /**
   * Reports a setting that was skipped because it conflicts with `alertmanager.yml`. A server can run despite this
   * error.
   */
  private reportIgnorable(place: YamlLocation, message: string): void {
    this.findings.push({ ...this.main.findingAt(place, message), isIgnorable: true });
  }
}

function getKeyName({ key }: Pair): string {
  return isScalar(key) ? getSourceText(key) : '';
}

function listSettings(place: YamlLocation | undefined, except: readonly string[] = []): Pair[] {
  return isMap(place?.node) ? place.node.items.filter((setting) => !except.includes(getKeyName(setting))) : [];
}
