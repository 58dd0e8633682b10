import { findSimilarName } from '@tocsin/common/errors/input-errors';
import { createAlertmanagerFunctions } from '@tocsin/go-template/functions/alertmanager-functions';
import { TemplateSet } from '@tocsin/go-template/template-set';
import { quote } from '@tocsin/go/text/quote';
import { instantFromMs } from '@tocsin/go/time/instant';
import { UTC } from '@tocsin/go/time/zone';

const goFunctionsOnly = new TemplateSet();

/**
 * Returns the error from Go's template parser, or null if the template is valid. Alertmanager's own functions count as
 * undefined here. Source: Alertmanager, `SecretTemplateURL`.
 */
export function templateSyntaxError(text: string): string | null {
  if (!text.includes('{{')) return null;
  const compiled = goFunctionsOnly.compile(text);
  return compiled.ok ? null : compiled.error.message;
}

/**
 * Returns a hint to append to a "function not defined" error, or '' for other errors. The usual cause is a bare label
 * name, or an Ansible or Helm variable that wasn't expanded.
 */
export function suggestFunctionFix(error: string): string {
  const [found, name] = /function (?:"(\w+)"|<secret>) not defined/.exec(error) ?? [];
  if (found === undefined) return '';
  // The function exists, but like Alertmanager, Tocsin validates webhook URLs with only Go's built-in functions.
  if (name !== undefined && FUNCTIONS.has(name)) {
    return ': URLs of webhooks can only use it in a template of a file, called by {{ template "NAME" . }}';
  }
  const similar = name === undefined ? null : findSimilarName(name, FUNCTIONS);
  if (similar !== null) return `, did you mean ${quote(similar)}?`;
  return `: for a label, write .CommonLabels.${name ?? 'NAME'}; templates of Ansible or Helm must be rendered before`;
}

/** Matches a partial, a block, or a field of the data, which only Handlebars writes without a leading dot. */
const HANDLEBARS_TAG =
  /\{\{[~{]?\s*(?:[>#]|(?:\w+ )?(?:(?:common|group|route)(?:Labels|Annotations)|(?:message|links|alerts|firing|resolved)\.|(?:status|title|receiver|alerts|firing|externalUrl)\s*\}\}))/;

/** Matches a tag at the end of a JSON object, which Handlebars takes for the end of `{{{ }}}`. */
const TAG_BEFORE_BRACE = /(?<!\{)\{\{[^{}]+\}\}\}/;

/** Returns a hint to append to the error of the template `source`, or '' if the fix isn't known. */
export function suggestTemplateFix(error: string, source: string, language: 'go' | 'handlebars'): string {
  if (language === 'go' && HANDLEBARS_TAG.test(source)) {
    return '; this looks like Handlebars, so set template_language: handlebars on the receiver';
  }
  if (language === 'handlebars' && error.includes('not closed') && TAG_BEFORE_BRACE.test(source)) {
    return '; put a space between the }} of a tag and the } that follows it';
  }
  const [, partial] = /partial (\S+) could not be found/.exec(error) ?? [];
  if (partial === undefined) return suggestFunctionFix(error);
  return partial.endsWith('.hbs') ? '; leave out .hbs' : `; list ${partial}.hbs under templates`;
}

const FUNCTIONS: ReadonlySet<string> = new Set(
  Object.keys(createAlertmanagerFunctions({ now: () => instantFromMs(0, UTC), routeLabel: () => '' })),
);

/** Matches quoted text. Text after `did you mean` is Tocsin's own suggestion, so it isn't secret. */
const QUOTED = /(did you mean |or use )?("(?:[^"\\]|\\.)*"|`[^`]*`|'(?:[^'\\]|\\.)*')/g;
const HIDDEN = '<secret>';

/** Longer errors are hidden entirely, because matching `QUOTED` takes quadratic time. */
const MAX_LENGTH = 2_000;

/**
 * Matches the Handlebars errors that are safe to redact: they put every piece of the template in quotes, except for a
 * trailing `, near …` excerpt.
 */
const HANDLEBARS = /^handlebars(?::\d+)*: (?:there is no|this is a Go template)\b/;

/** Removes all parts of a secret template from an error message, except for names of functions. */
export function redactTemplateError(error: string): string {
  if (!(error.startsWith('template: ') || HANDLEBARS.test(error)) || error.length > MAX_LENGTH) return HIDDEN;
  return error
    .replace(/ executing "" at <.*>: /s, ' ')
    .replace(/, near .*/s, '')
    .replace(QUOTED, (text, suggestion: string | undefined, quoted: string) =>
      suggestion !== undefined || FUNCTIONS.has(quoted.slice(1, -1)) ? text : HIDDEN,
    )
    .replace(/ field \S+ in /g, ` field ${HIDDEN} in `);
}
