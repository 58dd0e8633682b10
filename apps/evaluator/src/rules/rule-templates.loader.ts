import { basename, normalize } from 'node:path';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { filesMatchingDeep } from '@tocsin/config/file-pattern.loader';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { NO_SHARED_TEMPLATES, sharedTemplates, type SharedTemplates } from './rule-template';

export type LoadedTemplates = { ok: true; templates: SharedTemplates } | { ok: false; errors: readonly string[] };

/** Reads files with shared templates. Source: vmalert, flag `-rule.templates`. */
export async function loadRuleTemplates(patterns: readonly string[]): Promise<LoadedTemplates> {
  if (patterns.length === 0) return { ok: true, templates: NO_SHARED_TEMPLATES };
  const found = await Promise.all(patterns.map((pattern) => filesMatchingDeep(normalize(pattern))));
  const errors = patterns.flatMap((pattern, at) => (found[at]?.length ? [] : [`${pattern}: no such templates`]));
  const files: { path: string; name: string; text: string }[] = [];
  for (const path of new Set(found.flat())) {
    await readTextFile(path).then(
      (text) => files.push({ path, name: basename(path), text }),
      (error: unknown) => errors.push(`${path}: ${fileReason(error)}`),
    );
  }
  const shared = sharedTemplates(files);
  return errors.length + shared.errors.length > 0
    ? { ok: false, errors: [...errors, ...shared.errors] }
    : { ok: true, templates: shared.templates };
}
