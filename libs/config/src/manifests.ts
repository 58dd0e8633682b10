import type { Sliced } from '@tocsin/common/time/slices';
import { isMap, isSeq } from 'yaml';
import { parseYamlDocuments } from './parse-yaml';
import type { Position, YamlDocument, YamlFinding, YamlPlace } from './yaml-document';

/** A resource of Kubernetes, as written in a file. */
export interface Manifest {
  readonly kind: string;
  readonly name: string;
  /** Empty if the file does not name one. */
  readonly namespace: string;
  readonly document: YamlDocument;
  readonly place: YamlPlace;
}

/** A text that is part of a file. */
export type TextInFile = {
  /** Resource and key, such as `Secret monitoring/main, alertmanager.yaml`. Empty for the whole file. */
  readonly name: string;
} & (ReadableText | { readonly ok: false; readonly findings: readonly YamlFinding[] });

export interface ReadableText {
  readonly ok: true;
  readonly text: string;
  /** Turns positions in the text into those in the file. Default: they are the same. */
  readonly inFile?: (at: Position) => Position;
  /** What the text cannot show, such as values in other resources. */
  readonly notes?: readonly YamlFinding[];
  /** Whether other resources add to the text, such as templates. Default false. */
  readonly isPart?: boolean;
}

/**
 * The texts in a file: those that `take` finds if it consists of manifests for Kubernetes, otherwise the whole file. So rules and
 * configurations are read in the same way, whatever contains them.
 */
export function* textsInFile(text: string, take: (manifest: Manifest) => TextInFile[]): Sliced<readonly TextInFile[]> {
  const manifests = yield* manifestsIn(text);
  if (manifests === null) return [{ name: '', ok: true, text }];
  const texts: TextInFile[] = [];
  for (const manifest of manifests) {
    yield;
    texts.push(...take(manifest));
  }
  return texts;
}

/** Almost every manifest has it, and no configuration or rule file. */
const API_VERSION = /(?:^|[{,])[ \t-]*["']?apiVersion["']?[ \t]*:/m;

/** Null if anything in the text is no manifest, or if it is no valid YAML. */
function* manifestsIn(text: string): Sliced<Manifest[] | null> {
  if (!API_VERSION.test(text)) return null;
  const manifests: Manifest[] = [];
  for (const parsed of yield* parseYamlDocuments(text, { allowsManifest: true })) {
    if (!parsed.ok) return null;
    const { document } = parsed;
    if (document.root.node === null) continue;
    if (!isMap(document.root.node) || document.textAt(document.root, 'kind') === '') return null;
    manifests.push(...resourcesIn(document, document.root, ''));
  }
  return manifests;
}

/** The resource at a place, or those of a list. `ofList`: kind of the items of a typed list, which need none. */
function resourcesIn(document: YamlDocument, place: YamlPlace, ofList: string): Manifest[] {
  const kind = document.textAt(place, 'kind') || ofList;
  const items = document.at(place, 'items');
  if (kind.endsWith('List') && isSeq(items?.node)) {
    const itemKind = kind.slice(0, -'List'.length);
    return document.items(items.node, items.path).flatMap((item) => resourcesIn(document, item, itemKind));
  }
  const name = document.textAt(place, 'metadata', 'name');
  return [{ kind, name, namespace: document.textAt(place, 'metadata', 'namespace'), document, place }];
}

/** `NAMESPACE/NAME`. */
export function resourceName({ namespace, name }: Manifest): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}
