import type { TemplateLanguage, Templates } from './templates';

/** Matches the call of a template, and captures its name. */
const CALLS = { go: /\btemplate\s+["`]([^"`]+)/g, handlebars: /^[~#]*>\s*["'[]?([^\s"'\]~]+)/g };

/** Returns whether `pattern` matches within any `{{ … }}` of some settings, or of the user's templates that they call. */
export function hasAction(
  settings: unknown,
  pattern: RegExp,
  language: TemplateLanguage,
  templates: Templates,
): boolean {
  // The loop adds the templates that are called, and then visits them, too.
  const texts = new Set(listTexts(settings));
  for (const text of texts) {
    for (const [, action = ''] of text.matchAll(/\{\{([^{}]*)\}\}/g)) {
      if (pattern.test(action)) return true;
      for (const [, name = ''] of action.matchAll(CALLS[language])) texts.add(templates.ownText?.(name) ?? '');
    }
  }
  return false;
}

function listTexts(value: unknown): string[] {
  return typeof value === 'object' && value !== null
    ? Object.entries(value).flat().flatMap(listTexts)
    : [String(value)];
}
