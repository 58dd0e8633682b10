import { Secret } from '@tocsin/config/secret';
import { sourceText, type YamlDocument, type YamlPlace } from '@tocsin/config/yaml-document';
import { isMap, isScalar, isSeq } from 'yaml';
import type { IntegrationConfig } from '../receivers/integration-kinds';
import { sectionOf } from '../receivers/receiver.schema';
import { DEFAULT_TEMPLATES } from '../receivers/templates/default-templates';
import { functionAdvice, redactTemplateError } from '../receivers/templates/template-errors';
import type { TemplateForm, TemplateLanguage, TemplateLibrary } from '../receivers/templates/templates';
import { type TypicalGroup, typicalGroups } from '../receivers/templates/typical-groups';
import type { LintFinding } from './lint-finding';
import type { NotifierConfig, Receiver } from './notifier-config';

/** Renders all templates of receivers with typical notifications. An error in a default template has the position of the
 *  integration. `findsUndefined`: whether to report calls of templates that do not exist. */
export function lintTemplates(
  config: Pick<NotifierConfig, 'receivers' | 'templates' | 'templateFiles'>,
  document: YamlDocument,
  findsUndefined = true,
): LintFinding[] {
  const findings: LintFinding[] = [];
  for (const failure of templateFailures(config)) {
    if (!findsUndefined && UNDEFINED.test(failure.error)) continue;
    const entry = ['receivers', failure.at, sectionOf(failure.kind), failure.index];
    const place = findText(document, document.placeOf(entry), failure.source);
    findings.push({
      ...document.position(place?.offset ?? document.offsetOf(entry)),
      path: entry,
      code: 'template-fails',
      message: `template error, the fallback message would be sent: ${failure.error}${functionAdvice(failure.error)}`,
    });
  }
  return findings;
}

/** Errors of both languages about the call of an unknown template. */
const UNDEFINED = /template "[^"]*" not defined|partial \S+ could not be found/;

function findText(document: YamlDocument, place: YamlPlace, text: string): YamlPlace | undefined {
  if (isScalar(place.node)) return sourceText(place.node) === text ? place : undefined;
  for (const child of childrenOf(document, place)) {
    const found = findText(document, child, text);
    if (found !== undefined) return found;
  }
  return undefined;
}

function childrenOf(document: YamlDocument, { node, path }: YamlPlace): YamlPlace[] {
  if (isMap(node)) return document.entries(node, path).map(({ value }) => value);
  return isSeq(node) ? document.items(node, path) : [];
}

interface TemplateFailure {
  /** Position of the receiver in the file. */
  readonly at: number;
  readonly kind: IntegrationConfig['kind'];
  readonly index: number;
  readonly source: string;
  /** `template: NAME:LINE:COL: … (on a resolved group)`. */
  readonly error: string;
}

const EXTERNAL_URL = 'http://notifier.example';

/** Renders equal templates only once, and those that differ only in their texts, too. */
function templateFailures({
  receivers,
  templates: library,
  templateFiles,
}: Pick<NotifierConfig, 'receivers' | 'templates' | 'templateFiles'>): TemplateFailure[] {
  const known = new Map<string, readonly string[]>();
  function errorsOnce(template: Template, receiver: Receiver): readonly string[] {
    const { form, isSecret, source } = template;
    const key = `${receiver.templateLanguage} ${form} ${isSecret} ${source}`;
    const errors = known.get(key) ?? findErrors(template, receiver);
    known.set(key, errors);
    return errors;
  }
  function findErrors(template: Template, receiver: Receiver): readonly string[] {
    const { name, templateLanguage } = receiver;
    // A file can replace the built-in templates.
    if (templateFiles.length === 0 && templateLanguage === 'go' && callsBuiltIn(template.source)) return [];
    const source = withoutTexts(template);
    const isValid = source !== template.source && errorsOnce({ ...template, source }, receiver).length === 0;
    return isValid ? [] : errorsOf(template, library, templateLanguage, typicalGroups(name, EXTERNAL_URL));
  }
  const failures: TemplateFailure[] = [];
  for (const [at, receiver] of receivers.entries()) {
    for (const integration of receiver.integrations) {
      const { kind, index } = integration;
      for (const template of templatesOf(integration)) {
        const { source } = template;
        for (const error of errorsOnce(template, receiver)) failures.push({ at, kind, index, source, error });
      }
    }
  }
  return failures;
}

/** As most default values do. */
function callsBuiltIn(source: string): boolean {
  const [, name] = /^\{\{ template "([\w.]+)" \. \}\}$/.exec(source) ?? [];
  return name !== undefined && DEFAULT_TEMPLATES.includes(`{{ define "${name}" }}`);
}

/** Only the parts in braces: the texts between them cause no errors, except in HTML. */
function withoutTexts({ source, form }: Template): string {
  return form === 'html' ? source : (source.match(/\{\{.*?(?:\}\}+|$)/gs) ?? [source]).join('\n');
}

interface Template {
  readonly source: string;
  readonly form: TemplateForm;
  /** Then it must not appear in messages. */
  readonly isSecret: boolean;
}

function errorsOf(
  { source, form, isSecret }: Template,
  library: TemplateLibrary,
  language: TemplateLanguage,
  groups: readonly TypicalGroup[],
): readonly string[] {
  const shown = (error: string): string => (isSecret ? redactTemplateError(error) : error);
  for (const { description, facts } of groups) {
    const rendered = library[language].of(facts)[form](source);
    if (!rendered.ok) return [`${shown(rendered.error)} (on ${description})`];
  }
  return [];
}

/** Settings that are not templates, even if they contain `{{`. */
const NOT_TEMPLATES: ReadonlySet<string> = new Set(['httpConfig', 'signing', 'limits', 'tls', 'sigv4']);

/** Includes templates within lists and maps. */
export function templatesOf({ kind, config }: IntegrationConfig): Template[] {
  const found: Template[] = [];
  for (const [field, value] of Object.entries(config)) {
    if (!NOT_TEMPLATES.has(field)) addTemplates(found, value, isHtml(kind, field, config) ? 'html' : 'text');
  }
  return found;
}

function isHtml(kind: IntegrationConfig['kind'], field: string, config: object): boolean {
  if (kind === 'email') return field === 'html';
  if (field !== 'message') return false;
  const { html, parseMode } = config as { html?: boolean; parseMode?: string };
  return (kind === 'pushover' && html === true) || (kind === 'telegram' && parseMode === 'HTML');
}

function addTemplates(found: Template[], value: unknown, form: TemplateForm): void {
  const isSecret = value instanceof Secret;
  const source = isSecret ? value.reveal() : value;
  if (typeof source === 'string') {
    if (source.includes('{{')) found.push({ source, form, isSecret });
  } else if (typeof source === 'object' && source !== null) {
    for (const inner of Object.values(source)) addTemplates(found, inner, form);
  }
}
