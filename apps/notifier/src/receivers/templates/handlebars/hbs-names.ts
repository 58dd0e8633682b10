// Decides what a name that isn't in the data means: a mistake with a known fix, or a parameter that was left out.
// cspell:ignore generatorurl
import { findSimilarName } from '@tocsin/common/errors/input-errors';
import Handlebars from 'handlebars';

/** Where to find what people often look for by another name: within an alert, and outside of one. */
const USUAL_FIXES: ReadonlyMap<string, readonly [inAlert: string, inGroup: string]> = new Map([
  ['generatorurl', ['links.source', 'alerts.[0].links.source']],
  ['summary', ['annotations.summary', 'commonAnnotations.summary']],
  ['alertname', ['name', 'commonLabels.alertname']],
  ['severity', ['labels.severity', 'commonLabels.severity']],
  ['instance', ['labels.instance', 'commonLabels.instance']],
]);

/** Returns what the author probably meant by `name`, in a place that has the names `known`. Null if nothing fits. */
export function suggestName(name: string, known: readonly string[]): string | null {
  const fixes = USUAL_FIXES.get(name.toLowerCase());
  if (fixes !== undefined && known.includes('labels')) return fixes[0];
  if (fixes !== undefined && known.includes('commonLabels')) return fixes[1];
  return findSimilarName(name, known);
}

/** Returns whether `name` is probably a misspelled field, rather than a parameter such as `link` or `showLinks`. */
export function isMisspelled(name: string, known: readonly string[]): boolean {
  if (name.toLowerCase() === 'generatorurl') return true;
  const similar = findSimilarName(name, known);
  return similar !== null && similar !== `${name}s` && Math.abs(similar.length - name.length) <= 1;
}

/** The helpers that test whether their first argument has a value. */
const TESTS: ReadonlySet<string> = new Set(['if', 'unless', 'default']);

/**
 * Returns the positions, as `LINE:COLUMN`, at which a template tests a plain name, as in `{{#if color}}`. Empty if the
 * template can't be parsed.
 */
export function findTestedNames(source: string): string[] {
  const finder = new TestedNameFinder();
  try {
    finder.accept(Handlebars.parse(source));
  } catch {
    // The syntax error is reported when the file is loaded.
  }
  return finder.positions;
}

class TestedNameFinder extends Handlebars.Visitor {
  readonly positions: string[] = [];

  override accept(node: hbs.AST.Node | undefined): void {
    if (node === undefined) return;
    const { path, params: [tested] = [] } = node as {
      path?: hbs.AST.PathExpression;
      params?: hbs.AST.PathExpression[];
    };
    if (TESTS.has(path?.original ?? '') && tested?.type === 'PathExpression' && /^[\w-]+$/.test(tested.original)) {
      this.positions.push(`${tested.loc.start.line}:${tested.loc.start.column}`);
    }
    super.accept(node);
  }
}
