import type { Tree } from './ast';
import type { TemplateError } from './template-error';
import type { GoFunc } from './value';

/** Finds a template by name. */
export type Lookup = (name: string) => Tree | undefined;

/** The escaped versions of a template and of those that it calls, or the error that prevented escaping. */
export type Escaped =
  | {
      readonly ok: true;
      readonly entry: Tree;
      /** All called templates. A template called in several contexts has several versions with different names. */
      readonly called: ReadonlyMap<string, Tree>;
    }
  | { readonly ok: false; readonly error: TemplateError };

/**
 * Adds escaping to templates, as html/template does. Called once for each compiled template, before its first
 * execution.
 */
export interface Escaper {
  /** Functions that the escaper adds to pipelines. Templates can call them, too. */
  readonly functions: ReadonlyMap<string, GoFunc>;
  escape(entry: Tree, lookup: Lookup): Escaped;
}
