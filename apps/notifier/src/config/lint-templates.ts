import { getOrAdd } from '@tocsin/common/collections';
import { Secret } from '@tocsin/config/secret';
import { getSourceText, type YamlDocument, type YamlLocation } from '@tocsin/config/yaml-document';
import { isScalar } from 'yaml';
import type { IntegrationConfig } from '../receivers/integration-kinds';
import { type Receiver, toSectionKey } from '../receivers/receiver.schema';
import { DEFAULT_TEMPLATES } from '../receivers/templates/default-templates';
import { LAYOUT_NAMES } from '../receivers/templates/default-text';
import { listTypicalGroups } from '../receivers/templates/examples';
import { suggestTemplateFix, redactTemplateError } from '../receivers/templates/template-errors';
import type { TemplateForm, TemplateLanguage } from '../receivers/templates/templates';
import { findJsonProblem } from './lint-json';
import type { LintFinding, NotifierConfig } from './notifier-config';

/**
 * Renders every receiver's templates with sample notifications, and reports those that fail or break JSON. An error in a
 * default template is reported at the position of the integration. If `findsUndefined` is false, calls to undefined
 * templates aren't reported.
 */
export function lintTemplates(config: NotifierConfig, document: YamlDocument, findsUndefined = true): LintFinding[] {
  const findings: LintFinding[] = [];
  const errorOf = errorFinder(config);
  const jsonProblems = new Map<string, string>();

  function findProblem(template: Template, receiver: Receiver): Pick<LintFinding, 'code' | 'message'> | null {
    const { source, mayBeJson } = template;
    const language = receiver.templateLanguage;
    const error = errorOf(template, receiver);
    if (error !== null) {
      if (!findsUndefined && UNDEFINED.test(error)) return null;
      return describeFailure(error, source, language);
    }
    if (!mayBeJson) return null;
    const message = getOrAdd(
      jsonProblems,
      `${language} ${source}`,
      () => findJsonProblem(source, language, config) ?? '',
    );
    return message === '' ? null : { code: 'template-breaks-json', message };
  }

  for (const [at, receiver] of config.receivers.entries()) {
    for (const integration of receiver.integrations) {
      const path = ['receivers', at, toSectionKey(integration.kind), integration.index];
      for (const template of listTemplates(integration)) {
        const problem = findProblem(template, receiver);
        if (problem === null) continue;
        const offset =
          findText(document, document.findClosest(path), template.source)?.offset ?? document.findOffset(path);
        findings.push({ ...document.position(offset), path, ...problem });
      }
    }
  }
  return [...findings, ...lintLayouts(config, document)];
}

/** Reports the failing files that replace a layout of Tocsin's message. They apply even if no setting calls them. */
function lintLayouts(config: NotifierConfig, document: YamlDocument): LintFinding[] {
  const errorOf = errorFinder(config);
  return LAYOUT_NAMES.flatMap((layout) => {
    const file = config.templateFiles.findLast(({ name }) => name === `tocsin.${layout}.hbs`);
    if (file === undefined) return [];
    const form = layout === 'email' ? 'html' : 'text';
    const template: Template = { source: `{{> tocsin.${layout}}}`, form, isSecret: false, mayBeJson: false };
    const error = errorOf(template, { name: 'receiver', templateLanguage: 'handlebars' });
    if (error === null) return [];
    const path = ['templates', file.at];
    return [
      { ...document.position(document.findOffset(path)), path, ...describeFailure(error, file.text, 'handlebars') },
    ];
  });
}

function describeFailure(
  error: string,
  source: string,
  language: TemplateLanguage,
): Pick<LintFinding, 'code' | 'message'> {
  const fix = suggestTemplateFix(error, source, language);
  return { code: 'template-fails', message: `template error, the fallback message would be sent: ${error}${fix}` };
}

/** Matches the errors of both template languages for a call to an undefined template. */
const UNDEFINED = /template "[^"]*" not defined|partial \S+ could not be found/;

function findText(document: YamlDocument, place: YamlLocation, text: string): YamlLocation | undefined {
  if (isScalar(place.node)) return getSourceText(place.node) === text ? place : undefined;
  for (const child of [...document.entriesAt(place).map(({ value }) => value), ...document.itemsAt(place)]) {
    const found = findText(document, child, text);
    if (found !== undefined) return found;
  }
  return undefined;
}

const EXTERNAL_URL = 'http://notifier.example';

/**
 * Returns a function that finds the first error of a template, such as `template: NAME:LINE:COL: … (on a resolved
 * group)`. Results are cached, even across templates that differ only in their literal text.
 */
function errorFinder({ templates, templateFiles }: NotifierConfig) {
  const known = new Map<string, string | null>();

  function errorOf(template: Template, receiver: Pick<Receiver, 'name' | 'templateLanguage'>): string | null {
    const key = `${receiver.templateLanguage} ${template.form} ${template.isSecret} ${template.source}`;
    if (!known.has(key)) known.set(key, findError(template, receiver));
    return known.get(key) ?? null;
  }

  function findError(template: Template, receiver: Pick<Receiver, 'name' | 'templateLanguage'>): string | null {
    const { source, form, isSecret } = template;
    // Built-in templates don't need a check, unless a template file may have redefined them.
    if (templateFiles.length === 0 && receiver.templateLanguage === 'go' && callsBuiltIn(source)) return null;
    const actions = withoutTexts(template);
    if (actions !== source && errorOf({ ...template, source: actions }, receiver) === null) return null;
    for (const { description, facts } of listTypicalGroups(receiver.name, EXTERNAL_URL)) {
      const rendered = templates[receiver.templateLanguage].of(facts)[form](source);
      if (!rendered.ok) return `${isSecret ? redactTemplateError(rendered.error) : rendered.error} (on ${description})`;
    }
    return null;
  }

  return errorOf;
}

/** Returns whether a template only calls a built-in one, as the defaults of most settings do. */
function callsBuiltIn(source: string): boolean {
  const [, name] = /^\{\{ template "([\w.]+)" \. \}\}$/.exec(source) ?? [];
  return name !== undefined && DEFAULT_TEMPLATES.includes(`{{ define "${name}" }}`);
}

/**
 * Strips the literal text from a template, keeping its `{{ }}` actions. An HTML template is returned unchanged, because
 * its literal text determines how the actions are escaped.
 */
function withoutTexts({ source, form }: Template): string {
  return form === 'html' ? source : (source.match(/\{\{.*?(?:\}\}+|$)/gs) ?? [source]).join('\n');
}

interface Template {
  readonly source: string;
  readonly form: TemplateForm;
  /** Whether the source is a secret, which error messages must not quote. */
  readonly isSecret: boolean;
  /** Whether a result that is JSON is sent as an object or a list. */
  readonly mayBeJson: boolean;
}

/** The settings whose templates can write JSON. */
const JSON_SETTINGS: ReadonlySet<string> = new Set(['webhook.payload', 'pagerduty.details', 'jira.fields']);

/** Settings that are not templates, even if they contain `{{`. */
const NOT_TEMPLATES: ReadonlySet<string> = new Set(['httpConfig', 'oauth2', 'signing', 'limits', 'tls', 'sigv4']);

/** Lists all templates in an integration's settings, including those nested in lists and maps. */
export function listTemplates({ kind, config }: IntegrationConfig): Template[] {
  const found: Template[] = [];
  for (const [field, value] of Object.entries(config)) {
    if (NOT_TEMPLATES.has(field)) continue;
    const form = isHtml(kind, field, config) ? 'html' : 'text';
    addTemplates(found, value, { form, mayBeJson: JSON_SETTINGS.has(`${kind}.${field}`) });
  }
  return found;
}

function isHtml(kind: IntegrationConfig['kind'], field: string, config: object): boolean {
  if (kind === 'email') return field === 'html';
  if (field !== 'message') return false;
  const { html, parseMode } = config as { html?: boolean; parseMode?: string };
  return (kind === 'pushover' && html === true) || (kind === 'telegram' && parseMode === 'HTML');
}

function addTemplates(found: Template[], value: unknown, usage: Pick<Template, 'form' | 'mayBeJson'>): void {
  const isSecret = value instanceof Secret;
  const source = isSecret ? value.reveal() : value;
  if (typeof source === 'string') {
    if (source.includes('{{')) found.push({ source, isSecret, ...usage });
  } else if (typeof source === 'object' && source !== null) {
    for (const inner of Object.values(source)) addTemplates(found, inner, usage);
  }
}
