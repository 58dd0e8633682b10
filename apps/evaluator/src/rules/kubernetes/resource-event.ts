import { parseJson } from '@tocsin/common/json';

/** The fields of a Kubernetes resource that Tocsin uses. */
export interface Resource {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion?: string;
  };
  readonly spec?: unknown;
}

/** An event from a Kubernetes watch. `expired` means that the server no longer has the requested resource version. */
type ResourceEvent =
  | { readonly kind: 'changed' | 'deleted'; readonly resource: Resource; readonly version: string }
  /** Nothing changed until this version. */
  | { readonly kind: 'bookmark'; readonly version: string }
  | { readonly kind: 'expired' }
  | { readonly kind: 'error'; readonly reason: string };

/** Parses one line of a watch response. Source: "Efficient detection of changes" in Kubernetes API Concepts. */
export function readResourceEvent(line: string): ResourceEvent {
  const event = parseJson(line) as { type?: string; object?: Resource & ApiStatus } | undefined;
  const { type, object } = event ?? {};
  if (type === 'ERROR' && object?.code === 410) return { kind: 'expired' };
  if (type === 'ERROR') return { kind: 'error', reason: object?.message ?? 'unknown error' };
  const version = object?.metadata?.resourceVersion;
  if (object === undefined || version === undefined) return { kind: 'error', reason: 'unexpected response' };
  switch (type) {
    case 'ADDED':
    case 'MODIFIED':
      return { kind: 'changed', resource: object, version };
    case 'DELETED':
      return { kind: 'deleted', resource: object, version };
    case 'BOOKMARK':
      return { kind: 'bookmark', version };
    default:
      return { kind: 'error', reason: `unknown event ${type}` };
  }
}

/** An error of the API. */
export interface ApiStatus {
  readonly code?: number;
  readonly message?: string;
}

interface ResourceList {
  readonly items: readonly Resource[];
  readonly version: string;
  /** The `continue` token for the next page. Empty on the last page. */
  readonly next: string;
}

/** Parses one page of a list response. Returns null if the body isn't a resource list. */
export function readResourceList(body: string): ResourceList | null {
  const list = parseJson(body) as
    | { items?: Resource[]; metadata?: { resourceVersion?: string; continue?: string } }
    | undefined;
  const version = list?.metadata?.resourceVersion;
  if (version === undefined || !Array.isArray(list?.items)) return null;
  return { items: list.items, version, next: list.metadata?.continue ?? '' };
}

export function toResourceKey({ metadata: { namespace = '', name } }: Resource): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}
