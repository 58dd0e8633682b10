import { basename } from 'node:path';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { isBadPattern } from '@tocsin/config/file-pattern';
import { filesMatching } from '@tocsin/config/file-pattern.loader';
import { readTextFile } from '@tocsin/config/text-file.loader';

export interface TemplateFile {
  readonly path: string;
  /** The base name. Templates can be called by it. */
  readonly name: string;
  readonly text: string;
  /** Position of its pattern in `templates`. */
  readonly at: number;
}

export interface TemplateFileError {
  /** Position of the pattern in `templates`. */
  readonly at: number;
  readonly message: string;
}

export type TemplateFilesResult =
  | { readonly ok: true; readonly files: readonly TemplateFile[] }
  | { readonly ok: false; readonly errors: readonly TemplateFileError[] };

/** A pattern may match no file. Source: Alertmanager, `template.FromGlobs`. */
export async function readTemplateFiles(patterns: readonly string[]): Promise<TemplateFilesResult> {
  const files: TemplateFile[] = [];
  const errors: TemplateFileError[] = [];
  for (const [at, pattern] of patterns.entries()) {
    if (isBadPattern(pattern)) {
      errors.push({ at, message: 'syntax error in pattern' });
      continue;
    }
    for (const path of await filesMatching(pattern)) {
      try {
        files.push({ path, name: basename(path), text: await readTextFile(path), at });
      } catch (error) {
        errors.push({ at, message: `${path}: ${fileReason(error)}` });
      }
    }
  }
  return errors.length > 0 ? { ok: false, errors } : { ok: true, files };
}
