import { diagnoseUnmatchedPattern } from '@tocsin/config/file-pattern.loader';
import type { YamlDocument } from '@tocsin/config/yaml-document';
import type { TemplateFile } from '../receivers/templates/open-templates.loader';
import type { LintFinding } from './notifier-config';

const SIMILAR = /\.(?:tmpl|tpl|gotmpl|template|hbs|handlebars)$/;

/** The lint warnings about `templates` patterns that match no file. */
interface MissingTemplates {
  readonly findings: readonly LintFinding[];
  /**
   * Whether the missing files could be the reason for "template not defined" errors, which then aren't reported too.
   */
  readonly explainsUndefined: boolean;
}

/** Finds patterns in `templates` that match no file. */
export async function lintTemplateFiles(
  patterns: readonly string[],
  files: readonly TemplateFile[],
  document: YamlDocument,
  place: { readonly directory: string; readonly isForOtherMachine: boolean },
): Promise<MissingTemplates> {
  const matched = new Set(files.map(({ at }) => at));
  const except = new Set(files.map(({ path }) => path));
  const findings: LintFinding[] = [];
  let explainsUndefined = false;
  for (const [at, pattern] of patterns.entries()) {
    if (matched.has(at)) continue;
    const reason = await diagnoseUnmatchedPattern(pattern, { ...place, similar: SIMILAR, except });
    if (reason.kind !== 'may be intended') explainsUndefined = true;
    if (reason.kind !== 'mistake') continue;
    findings.push({ ...document.finding(['templates', at], reason.message), code: 'file-missing' });
  }
  return { findings, explainsUndefined };
}
