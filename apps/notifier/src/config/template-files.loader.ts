import { relative } from 'node:path';
import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { diagnoseUnmatchedPattern } from '@tocsin/config/file-pattern.loader';
import type { YamlDocument } from '@tocsin/config/yaml-document';
import { listTemplateNames, type TemplateFile } from '../receivers/templates/open-templates.loader';
import { TEMPLATE_LANGUAGES } from '../receivers/templates/templates';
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

/** Reports each template that a later file replaces, at the pattern of that file. Paths are relative to `directory`. */
export function* lintRedefinedTemplates(
  files: readonly TemplateFile[],
  document: YamlDocument,
  directory: string,
): Sliced<LintFinding[]> {
  // Several patterns can match the same file, and then its last position counts.
  const lastFirst = Map.groupBy(files.toReversed(), ({ path }) => relative(directory, path));
  if (lastFirst.size < 2) return [];
  const findings: LintFinding[] = [];
  for (const language of TEMPLATE_LANGUAGES) {
    const usedByName = new Map<string, { path: string; at: number }>();
    for (const [path, matches] of lastFirst) {
      const file = matches[0]!;
      for (const name of listTemplateNames(file, language)) {
        const used = getOrAdd(usedByName, name, () => ({ path, at: file.at }));
        if (used.path === path) continue;
        const message = `template "${name}" is defined in both "${path}" and "${used.path}", so all receivers get the second one; rename or remove one of them`;
        findings.push({ ...document.finding(['templates', used.at], message), code: 'template-redefined' });
      }
      yield;
    }
  }
  return findings;
}
