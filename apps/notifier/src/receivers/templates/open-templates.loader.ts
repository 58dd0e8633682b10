import { basename, dirname, join, matchesGlob } from 'node:path';
import { getOrAdd } from '@tocsin/common/collections';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { machineClock } from '@tocsin/common/time/clock';
import { isBadPattern } from '@tocsin/config/file-pattern';
import { globFiles } from '@tocsin/config/file-pattern.loader';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { listDefinedNames } from '@tocsin/go-template/template-set';
import type { Failures, Result } from '@tocsin/go/failure';
import { GoTemplates, NO_HANDLEBARS } from './go-templates';
import type { TemplateLanguage, TemplateLibrary } from './templates';

/** A template file that one of the `templates` patterns matched. */
export interface TemplateFile {
  readonly path: string;
  /** The base name. Templates can be called by it. */
  readonly name: string;
  readonly text: string;
  /** The index of the pattern in the `templates` list that matched this file. */
  readonly at: number;
}

/** An error in a template file, or in the pattern that names it. */
interface TemplateFileError {
  /** Position of the pattern in `templates`. */
  readonly at: number;
  readonly message: string;
}

const HANDLEBARS = /\.hbs$/;

/** The compiled templates and the files that they came from, or the errors in those files. */
type OpenedTemplates = Result<
  { templates: TemplateLibrary; files: readonly TemplateFile[] },
  Failures<TemplateFileError>
>;

/**
 * Reads the template files that match the glob patterns, and compiles them together with the built-in templates. A
 * pattern may match no file. Source: Alertmanager, `template.FromGlobs`.
 *
 * `usesHandlebars` loads Handlebars even if there are no `.hbs` files. `siblings` holds the contents of files that
 * aren't on disk, such as other keys of a Kubernetes Secret, by name. A pattern that matches a sibling isn't looked up
 * on disk.
 */
export async function openTemplates(
  patterns: readonly string[],
  usesHandlebars: boolean,
  siblings: ReadonlyMap<string, string> = new Map(),
): Promise<OpenedTemplates> {
  const files: TemplateFile[] = [];
  const errors: TemplateFileError[] = [];
  for (const [at, pattern] of patterns.entries()) {
    if (isBadPattern(pattern)) {
      errors.push({ at, message: 'syntax error in pattern' });
      continue;
    }
    const matching = [...siblings].filter(([name]) => matchesGlob(name, basename(pattern)));
    for (const [name, text] of matching) files.push({ path: join(dirname(pattern), name), name, text, at });
    if (matching.length > 0) continue;
    for (const path of await globFiles(pattern)) {
      try {
        files.push({ path, name: basename(path), text: await readTextFile(path), at });
      } catch (error) {
        errors.push({ at, message: `${path}: ${describeFileError(error)}` });
      }
    }
  }
  return errors.length > 0 ? { ok: false, errors } : buildTemplates(files, usesHandlebars);
}

/**
 * Compiles the built-in templates and the given files. A Handlebars template is named after its file, without `.hbs`.
 * `usesHandlebars` loads Handlebars even if there are no such files.
 */
export async function buildTemplates(
  files: readonly TemplateFile[],
  usesHandlebars: boolean,
): Promise<OpenedTemplates> {
  const isHandlebars = ({ name }: TemplateFile): boolean => HANDLEBARS.test(name);
  const go = new GoTemplates(nowMs);
  const errors = files
    .filter((file) => !isHandlebars(file))
    .flatMap(({ at, name, text }) => errorAt(at, go.add(name, text)));
  const hbsFiles = files.filter(isHandlebars);
  let handlebars = NO_HANDLEBARS;
  if (usesHandlebars || hbsFiles.length > 0) {
    const { HbsTemplates } = await import('./handlebars/hbs-templates');
    const named = hbsFiles.map(({ name, text }) => ({ name: name.replace(HANDLEBARS, ''), text }));
    const loaded = (handlebars = new HbsTemplates(named, nowMs, go));
    errors.push(...hbsFiles.flatMap(({ at, name, text }) => errorAt(at, loaded.syntaxError(text, name))));
  }
  return errors.length > 0 ? { ok: false, errors } : { ok: true, templates: { go, handlebars }, files };
}

/** Returns the names of the templates that a file defines in one language. Each language has its own names. */
export function listTemplateNames({ name, text }: TemplateFile, language: TemplateLanguage): string[] {
  if (HANDLEBARS.test(name)) return language === 'handlebars' ? [name.replace(HANDLEBARS, '')] : [];
  return language === 'go' ? listDefinedNames(name, text) : [];
}

/** Returns the library with Handlebars loaded, even if the configuration doesn't use it. */
export async function withHandlebars(library: TemplateLibrary): Promise<TemplateLibrary> {
  if (library.handlebars !== NO_HANDLEBARS) return library;
  const { HbsTemplates } = await import('./handlebars/hbs-templates');
  return getOrAdd(librariesWithHandlebars, library, () => ({
    ...library,
    handlebars: new HbsTemplates([], nowMs, library.go),
  }));
}

/**
 * Caches the results of `withHandlebars`. Creating a Handlebars engine is expensive, and the web UI's template editor
 * renders after every keystroke.
 */
const librariesWithHandlebars = new WeakMap<TemplateLibrary, TemplateLibrary>();

function nowMs(): number {
  return machineClock.nowMs();
}

function errorAt(at: number, message: string | null): TemplateFileError[] {
  return message === null ? [] : [{ at, message }];
}
