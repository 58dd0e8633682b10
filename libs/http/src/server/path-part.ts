import { ProblemError } from './http.errors';

/** Encodes a text as one part of the path of a forwarded request. `..` would lead to other paths of that server, which may trust us
 *  more than the client. */
export function pathPart(text: string): string {
  if (/^\.\.?$/.test(text)) throw new ProblemError({ kind: 'not-found', message: 'no such path' });
  return encodeURIComponent(text);
}
