import { unique } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import { createGroupsWith, HOSTILE_TEXT } from '../receivers/templates/examples';
import { readJsonValue, readYaml } from '../receivers/templates/render-value';
import type { NotifierConfig } from './notifier-config';

/** How each template language reads rendered JSON, and how to insert a text safely. */
const LANGUAGES = {
  go: { read: readYaml, fix: 'toJson and no quotes around it, as in {{ .CommonAnnotations.summary | toJson }}' },
  handlebars: {
    read: readJsonValue,
    fix: 'the json helper and no quotes around it, as in {{json commonAnnotations.summary}}',
  },
};

/** Matches the name in `labels.team`, `.CommonAnnotations.runbook`, or `index .Labels "team"`. */
const NAME = /(?:labels|annotations)(?:\.(\w+)|(?:\.\[| ")([\w.-]+))/gi;
const USUAL_NAMES = ['alertname', 'instance', 'summary', 'description'];
const MAX_NAMES = 200;

const JSON_START = /^\s*[[{][\s[{]*"/;

/** A value that is valid JSON with and without quotes. */
const HARMLESS_TEXT = '1';

/**
 * Returns a warning if a template writes JSON that an alert's text would break, so that the receiver gets one string
 * instead of an object or a list. Null if the JSON is safe, or if the template writes no JSON or fails.
 */
export function findJsonProblem(
  source: string,
  language: keyof typeof LANGUAGES,
  { templates, templateFiles }: Pick<NotifierConfig, 'templates' | 'templateFiles'>,
): string | null {
  const { read, fix } = LANGUAGES[language];
  const names = listUsedNames([source, ...templateFiles.map(({ text }) => text)]);
  const fill = (text: string): Labels => Object.fromEntries(names.map((name) => [name, text]));
  const render = (labels: Labels, annotations: Labels): string[] =>
    createGroupsWith(labels, annotations).flatMap((group) => {
      const rendered = templates[language].of(group).text(source);
      return rendered.ok && JSON_START.test(rendered.text) ? [rendered.text] : [];
    });
  const isBroken = (text: string): boolean => typeof read(text) === 'string';

  const harmless = render(fill(HARMLESS_TEXT), fill(HARMLESS_TEXT));
  if (harmless.length === 0) return null;
  const advice = `would be sent as one string; insert each text with ${fix}`;
  if (harmless.some(isBroken)) return `this template writes invalid JSON, which ${advice}, and check the commas`;
  // The second sample takes the branches for critical alerts.
  const hostile = fill(HOSTILE_TEXT);
  const breaks = [hostile, { ...hostile, severity: 'critical' }].some((labels) =>
    render(labels, hostile).some(isBroken),
  );
  return breaks ? `a quote or line break in an alert breaks this JSON, which ${advice}` : null;
}

/** Lists the labels and annotations that the templates mention, so that the sample alerts can have them. */
function listUsedNames(texts: readonly string[]): string[] {
  const used = texts.flatMap((text) => Array.from(text.matchAll(NAME), ([, plain, quoted = '']) => plain ?? quoted));
  return unique([...USUAL_NAMES, ...used]).slice(0, MAX_NAMES);
}
