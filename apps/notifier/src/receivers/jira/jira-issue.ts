import { compareBytes } from '@tocsin/go/text/strings';
import { fallbackMessage, subjectOf } from '../templates/fallback-message';
import { type NotificationFacts } from '../templates/notification-facts';
import { type Rendering } from '../templates/rendering';
import { omitEmpty } from '@tocsin/go/encoding/json';
import { parseJsonObject } from '../sending/response-json';
import { type FieldRules, oneLine, plainField, wikiText } from '../templates/field-rules';
import { truncateRunes } from '../templates/truncate';
import { alertLabel } from './jira-search';
import { type JiraConfig } from './jira.schema';

/** Characters. Source: limits of Jira. */
const MAX_LENGTH = { summary: 255, description: 32_767, label: 255 };
const WIKI: FieldRules = { max: MAX_LENGTH.description, escape: wikiText };

export interface JiraIssue {
  readonly project: string;
  /** Request bodies for a new and for an existing issue. */
  readonly created: JiraFields;
  readonly updated: JiraFields;
  /** Request body for a comment with the text of the description. */
  readonly comment: object;
}

export interface JiraFields {
  readonly fields: ReadonlyMap<string, unknown>;
}

/** Without them there is no issue. */
const REQUIRED: ReadonlySet<string> = new Set(['project', 'issuetype', 'summary']);

/** The issue without fields that Jira rejected, such as an unknown priority. Of the labels, the one remains that identifies the issue.
 *  Null: it would not be accepted either. */
export function withoutFields(
  { fields }: JiraFields,
  rejected: readonly string[],
  facts: NotificationFacts,
): JiraFields | null {
  const isPossible = rejected.length > 0 && rejected.every((name) => fields.has(name) && !REQUIRED.has(name));
  if (!isPossible) return null;
  const rest = new Map([...fields].filter(([name]) => !rejected.includes(name)));
  return { fields: rejected.includes('labels') ? rest.set('labels', [alertLabel(facts)]) : rest };
}

/** The issue of a group. Source: Alertmanager, `jira`. */
export function jiraIssue(config: JiraConfig, rendering: Rendering): JiraIssue {
  const { facts } = rendering;
  const project = rendering.required(config.project, 'project');
  const labels = config.labels.map((label) => labelOf(rendering.text(label))).filter((label) => label !== '');
  // Not truncated: it would be the name of another priority, or of none. Without the field, Jira accepts the issue.
  const priority = oneLine(rendering.text(config.priority));
  const description = descriptionOf(config, rendering);
  const fields = new Map<string, unknown>([
    ['summary', summaryOf(config, rendering)],
    ...(description === undefined ? [] : [['description', description] as const]),
    ['issuetype', { name: omitEmpty(rendering.required(config.issueType, 'issue_type')) }],
    ['labels', [...labels, alertLabel(facts)].sort(compareBytes)],
    ...(priority === '' ? [] : [['priority', { name: priority }] as const]),
    ['project', { key: project }],
  ]);
  const own = Object.entries(config.fields).map(([name, value]) => [name, rendering.value(value)] as const);
  const ownFields = own.filter(([, value]) => value !== undefined);
  const updated = new Map(fields);
  if (config.summary.enableUpdate === false) updated.delete('summary');
  if (config.description.enableUpdate === false) updated.delete('description');
  return {
    project,
    created: { fields: new Map([...fields, ...ownFields]) },
    updated: { fields: new Map([...updated, ...ownFields]) },
    comment: { body: description },
  };
}

/** Jira rejects labels with spaces. */
function labelOf(text: string): string {
  return truncateRunes(oneLine(text).replaceAll(' ', '_'), MAX_LENGTH.label);
}

/** Jira rejects line breaks in summaries, and issues without summary. */
function summaryOf({ summary }: JiraConfig, rendering: Rendering): string {
  const text = rendering.text(summary.template, 'subject');
  if (text.trim() === '') return truncateRunes(oneLine(subjectOf(rendering.facts)), MAX_LENGTH.summary);
  const line = text.replace(/\s+/g, (spaces) => (/[\r\n]/.test(spaces) ? ' ' : spaces));
  return truncateRunes(line, MAX_LENGTH.summary);
}

/** Undefined: none. Version 3 of the API requires a document. */
function descriptionOf({ description, apiUrl }: JiraConfig, rendering: Rendering): unknown {
  const text = rendering.text(description.template, 'body');
  const truncated = truncateRunes(text, MAX_LENGTH.description);
  if (!isVersion3(apiUrl)) return omitEmpty(rendering.fallback === null ? truncated : plainField(text, WIKI));
  if (text.trim() === '') return undefined;
  const document = parseJsonObject(text);
  if (document === null) return documentOf(truncated);
  if (truncated === text) return document;
  // A truncated document is invalid.
  return documentOf(fallbackMessage(rendering.facts, 'the description is too long for Jira').body);
}

function isVersion3(apiUrl: string): boolean {
  return URL.canParse(apiUrl) && /\/3\/*$/.test(new URL(apiUrl).pathname);
}

/** A paragraph for each line. Source: Atlassian Document Format. */
function documentOf(text: string): object {
  const paragraphs = text.split('\n').map((line) => ({
    type: 'paragraph',
    content: line === '' ? [] : [{ type: 'text', text: line }],
  }));
  return { type: 'doc', version: 1, content: paragraphs };
}
