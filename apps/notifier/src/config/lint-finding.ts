import type { YamlFinding, YamlPath } from '@tocsin/config/yaml-document';

/** Documented in docs/alertmanager-yml.md. */
export type LintCode =
  | 'route-unreachable'
  | 'template-fails'
  | 'file-missing'
  | 'placeholder'
  | 'not-supported'
  | 'address-invalid'
  | 'copy-not-sent'
  | 'receiver-unused'
  | 'interval-unused'
  | 'interval-without-zone'
  | 'interval-never'
  | 'repeat-below-group-interval'
  | 'repeat-off-grid'
  | 'schedule-unused'
  | 'schedule-gap'
  | 'inhibit-never'
  | 'inhibit-no-effect'
  | 'inhibit-each-other';

/** A valid setting that is probably a mistake. */
export interface LintFinding extends YamlFinding {
  readonly code: LintCode;
}

export type ReportLint = (code: LintCode, path: YamlPath, message: string) => void;
