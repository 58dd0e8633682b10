import {
  type Alias,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type LineCounter,
  type Scalar,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';

export type YamlNode = Scalar | YAMLMap | YAMLSeq;

/** Keys and list indexes from the root. */
export type YamlPath = readonly (string | number)[];

/** A place in a file. Line and column start at 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
  /** The file that the position is in. Absent if it is the file that was read. */
  readonly file?: string;
  /** For a position at a base64-encoded file, the place in the decoded text, such as `line 5 of alertmanager.yaml`. */
  readonly inText?: string;
}

/** An error in a file. */
export interface YamlFinding extends Position {
  readonly path: YamlPath;
  readonly message: string;
  /** Set on a warning that means that some alerts can't arrive. The health checks fail for it. */
  readonly losesAlerts?: true;
}

/** A value with its position. `node` is null for missing, empty and `null` values. */
export interface YamlLocation {
  readonly node: YamlNode | null;
  readonly offset: number;
  readonly path: YamlPath;
}

/** An entry of a YAML map, with the locations of its key and value in the source text. */
export interface YamlEntry {
  /** Source text of the key; null if it is a list or map. */
  readonly key: string | null;
  readonly keyNode: YamlNode | null;
  readonly keyOffset: number;
  readonly value: YamlLocation;
}

/** A parsed document with positions, aliases and merge keys. */
export class YamlDocument {
  readonly root: YamlLocation;
  /** Caches each map's values by key, for the maps that `findClosest` has searched. */
  private readonly lookedUp = new Map<YAMLMap, ReadonlyMap<string | null, YamlLocation>>();

  constructor(
    contents: YamlNode | Alias | null,
    private readonly targets: Map<Alias, YamlNode>,
    private readonly lines: LineCounter,
    private readonly text: string,
    /** Turns positions in the text into those in the file that contains it. */
    private readonly inFile: (at: Position) => Position = (at) => at,
  ) {
    this.root = this.place(contents, 0, []);
  }

  position(offset: number): Position {
    const { line, col } = this.lines.linePos(offset);
    return this.inFile({ line: Math.max(line, 1), column: Math.max(col, 1) });
  }

  /** Copies the alias targets of another document from the same file, so that its nodes can be merged into this one. */
  adoptAliases({ targets }: YamlDocument): void {
    for (const [alias, target] of targets) this.targets.set(alias, target);
  }

  /** Returns the source text of a value, exactly as it is written in the file. */
  writtenAt({ node }: YamlLocation): string {
    return node?.range ? this.text.slice(node.range[0], node.range[1]) : '';
  }

  /** Returns whether a value contains an alias whose anchor is outside the value. */
  hasOuterAlias({ node }: YamlLocation): boolean {
    const [start = 0, end = 0] = node?.range ?? [];
    const isInside = (other: Alias | YamlNode): boolean =>
      getStartOffset(other) >= start && getStartOffset(other) < end;
    return [...this.targets].some(([alias, target]) => isInside(alias) && !isInside(target));
  }

  /** Returns the text from `offset` to the end of its line. */
  lineFrom(offset: number): string {
    const end = this.text.indexOf('\n', offset);
    return this.text.slice(offset, end < 0 ? undefined : end);
  }

  findPosition(path: YamlPath): Position {
    return this.position(this.findOffset(path));
  }

  /** Returns the offset of the value at `path`, or of its closest existing ancestor. */
  findOffset(path: YamlPath): number {
    return this.findClosest(path).offset;
  }

  /** Returns the value at `path`, or its closest existing ancestor. */
  findClosest(path: YamlPath): YamlLocation {
    let place = this.root;
    for (const step of path) {
      const next = this.child(place, step);
      if (next === undefined) break;
      place = next;
    }
    return place;
  }

  /**
   * Returns the value under these nested keys, or undefined. Unlike `findClosest`, it uses no cache, so it also finds
   * entries that were added to the document after parsing.
   */
  at(place: YamlLocation | undefined, ...keys: readonly string[]): YamlLocation | undefined {
    let found = place;
    for (const key of keys) {
      if (!isMap(found?.node)) return undefined;
      found = this.entries(found.node, found.path).find((entry) => entry.key === key)?.value;
    }
    return found;
  }

  /** Returns the scalar under these nested keys, or `''` if it is missing or not a scalar. */
  textAt(place: YamlLocation | undefined, ...keys: readonly string[]): string {
    const node = this.at(place, ...keys)?.node;
    return isScalar(node) ? getSourceText(node) : '';
  }

  /** Returns the items of the list under these nested keys. Empty if it is missing or not a list. */
  itemsAt(place: YamlLocation | undefined, ...keys: readonly string[]): YamlLocation[] {
    const list = this.at(place, ...keys);
    return isSeq(list?.node) ? this.items(list.node, list.path) : [];
  }

  /** Returns the entries of the map under these nested keys. Empty if it is missing or not a map. */
  entriesAt(place: YamlLocation | undefined, ...keys: readonly string[]): YamlEntry[] {
    const map = this.at(place, ...keys);
    return isMap(map?.node) ? this.entries(map.node, map.path) : [];
  }

  finding(path: YamlPath, message: string): YamlFinding {
    return this.findingAt({ offset: this.findOffset(path), path }, message);
  }

  /** Creates a finding at a known offset in the file. */
  findingAt({ offset, path }: Pick<YamlLocation, 'offset' | 'path'>, message: string): YamlFinding {
    return { ...this.position(offset), path, message };
  }

  /** Returns a map's own entries, including duplicates, followed by those that merge keys (`<<`) add. */
  entries(map: YAMLMap, path: YamlPath): YamlEntry[] {
    const own: YamlEntry[] = [];
    const merged: YamlEntry[] = [];
    for (const pair of map.items) {
      if (isMergeKey(pair.key)) {
        for (const source of this.mergeSources(pair.value)) merged.push(...this.entries(source, path));
      } else {
        own.push(this.entry(pair.key, pair.value, path));
      }
    }
    if (merged.length === 0) return own;
    const keys = new Set(own.map((entry) => entry.key));
    for (const entry of merged) {
      if (keys.has(entry.key)) continue;
      keys.add(entry.key);
      own.push(entry);
    }
    return own;
  }

  items(list: YAMLSeq, path: YamlPath): YamlLocation[] {
    return list.items.map((_, index) => this.item(list, path, index));
  }

  private child(place: YamlLocation, step: string | number): YamlLocation | undefined {
    const { node, path } = place;
    if (isSeq(node)) return typeof step === 'number' && step in node.items ? this.item(node, path, step) : undefined;
    if (!isMap(node)) return undefined;
    let values = this.lookedUp.get(node);
    if (values === undefined) {
      // The first of several duplicate keys wins.
      values = new Map(
        this.entries(node, path)
          .map(({ key, value }) => [key, value] as const)
          .reverse(),
      );
      this.lookedUp.set(node, values);
    }
    return values.get(String(step));
  }

  private item(list: YAMLSeq, path: YamlPath, index: number): YamlLocation {
    return this.place(list.items[index], getStartOffset(list), [...path, index]);
  }

  private entry(rawKey: unknown, value: unknown, path: YamlPath): YamlEntry {
    const keyNode = this.follow(rawKey);
    const keyOffset = getStartOffset(rawKey);
    const key = keyNode === null ? '' : isScalar(keyNode) ? getSourceText(keyNode) : null;
    return { key, keyNode, keyOffset, value: this.place(value, keyOffset, [...path, key ?? '']) };
  }

  private place(raw: unknown, aroundOffset: number, path: YamlPath): YamlLocation {
    const node = this.follow(raw);
    const isNull = node === null || (isScalar(node) && node.value === null);
    return isNull
      ? { node: null, offset: aroundOffset, path }
      : { node, offset: getStartOffset(raw, aroundOffset), path };
  }

  private follow(raw: unknown): YamlNode | null {
    if (isAlias(raw)) return this.targets.get(raw) ?? null;
    return isScalar(raw) || isMap(raw) || isSeq(raw) ? raw : null;
  }

  private mergeSources(raw: unknown): YAMLMap[] {
    const node = this.follow(raw);
    if (isMap(node)) return [node];
    return isSeq(node) ? node.items.map((item) => this.follow(item)).filter((item) => isMap(item)) : [];
  }
}

/** Returns a scalar's text without quotes. String fields use it so that they also accept `1.50` or `yes`. */
export function getSourceText(scalar: Scalar): string {
  return scalar.source ?? String(scalar.value);
}

/** Formats a finding as `FILE:LINE:COL: message`. */
export function formatFinding(file: string, finding: YamlFinding): string {
  return `${finding.file ?? file}:${finding.line}:${finding.column}: ${formatFindingMessage(finding)}`;
}

/** Returns a finding's message, prefixed with its position in an encoded text if it has one. */
export function formatFindingMessage({ inText, message }: Pick<YamlFinding, 'inText' | 'message'>): string {
  return inText === undefined ? message : `${inText}: ${message}`;
}

/** Marks a warning as one that means that some alerts can't arrive. */
export function markAsLosingAlerts<Finding extends YamlFinding>(finding: Finding): Finding {
  return { ...finding, losesAlerts: true };
}

/** Formats findings as `FILE:LINE:COL: message`, one per line. */
export function formatFindings(file: string, findings: readonly YamlFinding[]): string {
  return findings.map((finding) => formatFinding(file, finding)).join('\n');
}

/** Compares positions in file order. Positions in other files sort last. */
export function comparePositions(a: Position, b: Position): number {
  return Number(a.file !== undefined) - Number(b.file !== undefined) || a.line - b.line || a.column - b.column;
}

/** Whether a key is `<<`, whose value is a map or a list of maps to merge. */
export function isMergeKey(key: unknown): boolean {
  return isScalar(key) && key.type === 'PLAIN' && key.source === '<<';
}

/** Returns the offset where a node starts, or `aroundOffset` if `raw` is not a node. */
export function getStartOffset(raw: unknown, aroundOffset = 0): number {
  return isAlias(raw) || isScalar(raw) || isMap(raw) || isSeq(raw) ? (raw.range?.[0] ?? aroundOffset) : aroundOffset;
}

/** The result for a YAML text that has errors. */
export interface InvalidYaml {
  readonly ok: false;
  readonly findings: readonly YamlFinding[];
}
