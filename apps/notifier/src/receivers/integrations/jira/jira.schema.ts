import { type Decoder, string, withDefault } from '@tocsin/config/decode';
import { isScalar } from 'yaml';
import { firstSet, isSet } from '../../settings/checks';
import {
  anyMap,
  durationMs,
  type Field,
  flagOrUnset,
  httpConfigField,
  section,
  sectionView,
  text,
  textOr,
  texts,
  url,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** The `summary` or `description` setting of a Jira integration. */
interface JiraField {
  readonly template: string;
  /** Whether Tocsin overwrites the field when it updates the issue. Null if unset, which counts as true. */
  readonly enableUpdate: boolean | null;
}

/** Source: Alertmanager configuration, `jira_config`. */
export const jira = integrationSettings({
  sendResolved: true,
  incidents: 'updated',
  fields: {
    httpConfig: httpConfigField,
    apiUrl: url,
    apiType: textOr('auto'),
    project: text,
    summary: issueField('{{ template "jira.default.summary" . }}'),
    description: issueField('{{ template "jira.default.description" . }}'),
    labels: texts,
    priority: textOr('{{ template "jira.default.priority" . }}'),
    issueType: text,
    reopenTransition: text,
    resolveTransition: text,
    wontFixResolution: text,
    reopenDurationMs: durationMs,
    fields: anyMap,
  },
  checks: (own) => [
    [!isSet(own.project), 'missing project in jira_config'],
    [!isSet(own.issueType), 'missing issue_type in jira_config'],
    [
      !['auto', 'cloud', 'datacenter'].includes(own.apiType),
      'unknown api_type on jira_config, must be auto, cloud or datacenter',
    ],
  ],
  inherit: (own, global) => ({ apiUrl: firstSet(own.apiUrl, global.jira_api_url) }),
  checksWithGlobal: ({ apiUrl }) => [[!isSet(apiUrl), 'no global Jira Cloud URL set']],
});

export type JiraConfig = ConfigOf<typeof jira>;

/** Defines a setting that accepts either a template or a section with `template` and `enable_update`. */
function issueField(fallback: string): Field<JiraField> {
  const fields = { template: textOr(fallback), enableUpdate: flagOrUnset };
  const long = section(fields);
  const either: Decoder<JiraField> = {
    shape: { kind: 'one of', of: [string, long] },
    decode: (place, context) => {
      if (place.node !== null && !isScalar(place.node)) return long.decode(place, context);
      return { template: string.decode(place, context) ?? '', enableUpdate: null };
    },
  };
  return {
    decoder: withDefault(either, { template: fallback, enableUpdate: null }),
    show: (value) => sectionView(fields, value),
  };
}
