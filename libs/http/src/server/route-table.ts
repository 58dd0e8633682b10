import { quoteMeta } from '@tocsin/go/text/quote';

/** The methods of all paths, for responses 404 and 405 and the header `Allow`. */
export class RouteTable {
  private readonly routes: { pattern: RegExp; path: string; methods: Set<string> }[] = [];

  /** `path`: in the format of the router, such as `/silence/:id`. */
  add(method: string, path: string): void {
    let route = this.routes.find((known) => known.path === path);
    if (route === undefined) {
      const source = quoteMeta(path).replace(/:[^/]+/g, '[^/]+');
      route = { path, pattern: new RegExp(`^${source}$`), methods: new Set() };
      this.routes.push(route);
    }
    route.methods.add(method);
  }

  /** Sorted; empty for an unknown path. A trailing slash is ignored. */
  methodsOf(path: string): readonly string[] {
    const asked = path.length > 1 && path.endsWith('/') ? path.slice(0, -1) : path;
    const methods = this.routes.filter((route) => route.pattern.test(asked)).flatMap((route) => [...route.methods]);
    return [...new Set(methods)].sort();
  }
}

/** Removes `//`, `.` and `..` from a path; null if it has none. Go's `http.ServeMux` redirects to the result. */
export function cleanPath(path: string): string | null {
  const segments = path.split('/').slice(1);
  if (!segments.slice(0, -1).includes('') && !segments.some(isDots)) return null;
  const kept: string[] = [];
  for (const segment of segments) {
    if (segment === '..') kept.pop();
    else if (segment !== '' && segment !== '.') kept.push(segment);
  }
  const endsWithSlash = kept.length > 0 && segments.at(-1) === '';
  return `/${kept.join('/')}${endsWithSlash ? '/' : ''}`;
}

function isDots(segment: string): boolean {
  return segment === '.' || segment === '..';
}
