import { readdir, stat } from 'node:fs/promises';
import { basename, join, normalize } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import { expandBraces, hasWildcard } from '@tocsin/config/file-pattern';
import { globFilesDeep } from '@tocsin/config/file-pattern.loader';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { type Failures, type Result, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { NO_SHARED_TEMPLATES, parseSharedTemplates, type SharedTemplates } from './rule-template';

/** The contents of a rule file, or the error from reading it. `unexpanded` is set if the file uses variables. */
export type RuleText = Result<{ text: string; unexpanded?: string }>;

/** Reads all rule files before any is parsed, so that they form a consistent snapshot. Returns them by file name. */
export async function readRuleTexts(
  patterns: readonly string[],
  http: HttpClientOptions,
): Promise<ReadonlyMap<string, RuleText>> {
  const texts = new Map<string, RuleText>();
  const files = new Set<string>();
  for (const pattern of patterns) {
    try {
      for (const file of await expandRulePattern(pattern)) files.add(file);
    } catch (error) {
      texts.set(pattern, toFailure(describeError(error)));
    }
  }
  for (const file of files) {
    const name = toDisplayName(file, texts);
    const read = await readRuleText(file, http);
    texts.set(name, read.ok ? read : toFailure(`${name}: ${read.error}`));
  }
  return texts;
}

/** Expands a path, directory, glob pattern, or URL into a list of files. Throws if a plain path can't be read. */
export async function expandRulePattern(pattern: string): Promise<string[]> {
  if (isRuleUrl(pattern)) return [pattern];
  const [, scheme] = /^(\w+):\/\//.exec(pattern) ?? [];
  if (scheme !== undefined)
    throw new Error(`${quote(pattern)}: unsupported scheme ${scheme} of a rule file, expected http, https or a path`);
  if (await isDirectory(pattern)) return listRuleDirectory(pattern);
  if (hasWildcard(pattern) || expandBraces(pattern).length > 1) return globFilesDeep(pattern);
  if (!(await isFile(pattern))) throw new Error(`${quote(pattern)} does not point to an existing file`);
  return [pattern];
}

/** Returns the files on disk that the patterns match now. Never throws. */
export async function listLocalRuleFiles(patterns: readonly string[]): Promise<string[]> {
  const local = patterns.filter((pattern) => !isRuleUrl(pattern));
  const matches = await Promise.all(local.map((pattern) => expandRulePattern(pattern).catch(() => [])));
  return matches.flat();
}

/**
 * Returns the YAML files directly in a directory, sorted, without dotfiles. Links stay unresolved, because a group's
 * state belongs to its file's path, and each update of a ConfigMap changes the targets of its links.
 */
async function listRuleDirectory(directory: string): Promise<string[]> {
  // An unreadable directory must not count as empty, or a reload would remove all rules.
  const names = await readdir(directory).catch((error: unknown) => {
    throw new Error(`${directory}: ${describeFileError(error)}`);
  });
  const files: string[] = [];
  for (const name of names.sort()) {
    const path = join(directory, name);
    if (/^[^.].*\.ya?ml$/.test(name) && !(await isDirectory(path))) files.push(path);
  }
  return files;
}

/**
 * Returns a file's name for the API, metrics, and alerts. Secrets in URLs are hidden, and if two URLs then look the
 * same, a counter is appended.
 */
function toDisplayName(file: string, others: ReadonlyMap<string, RuleText>): string {
  if (!isRuleUrl(file)) return file;
  const name = hideUrlSecrets(file.replace(/^(https?:\/\/)[^/?#]*@/, '$1'));
  let unique = name;
  for (let count = 2; others.has(unique); count++) unique = `${name} (${count})`;
  return unique;
}

/** Returns whether a path is a directory or a link to one. Never throws. */
export async function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

async function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => !found.isDirectory(),
    () => false,
  );
}

const VARIABLE = /%\{([^{}\n]+)\}/g;
const TIMEOUT_MS = 30_000;
const MAX_BYTES = 64 * 1024 * 1024;

/** Whether a rule file is on a web server. Source: vmalert. */
export function isRuleUrl(file: string): boolean {
  return /^https?:\/\//.test(file);
}

/** Reads a rule file from disk or a URL, and replaces `%{NAME}` with environment variables, as vmalert does. */
export async function readRuleText(file: string, http: HttpClientOptions): Promise<RuleText> {
  try {
    const text = await (isRuleUrl(file) ? fetchText(file, http) : readTextFile(file));
    if (text.search(VARIABLE) < 0) return { ok: true, text };
    const expanded = text.replace(VARIABLE, (all, name: string) => http.environment[name] ?? all);
    return { ok: true, text: expanded, unexpanded: text };
  } catch (error) {
    return toFailure(isRuleUrl(file) ? describeError(error) : describeFileError(error));
  }
}

async function fetchText(url: string, options: HttpClientOptions): Promise<string> {
  const http = new HttpClient(DEFAULT_HTTP_CONFIG, options);
  try {
    const response = await http.request('GET', url, { timeoutMs: TIMEOUT_MS, maxBodyBytes: MAX_BYTES });
    if (response.kind === 'error') throw new Error(response.message);
    if (response.status !== 200) throw new Error(`bad response status ${response.status}`);
    if (response.truncated) throw new Error(`longer than ${MAX_BYTES} bytes`);
    return response.body;
  } finally {
    await http.close();
  }
}

type LoadedTemplates = Result<{ templates: SharedTemplates }, Failures>;

/** Reads files with shared templates. Source: vmalert, flag `-rule.templates`. */
export async function loadRuleTemplates(patterns: readonly string[]): Promise<LoadedTemplates> {
  if (patterns.length === 0) return { ok: true, templates: NO_SHARED_TEMPLATES };
  const found = await Promise.all(patterns.map((pattern) => globFilesDeep(normalize(pattern))));
  const errors = patterns.flatMap((pattern, at) => (found[at]?.length ? [] : [`${pattern}: no such templates`]));
  const files: { path: string; name: string; text: string }[] = [];
  for (const path of new Set(found.flat())) {
    await readTextFile(path).then(
      (text) => files.push({ path, name: basename(path), text }),
      (error: unknown) => errors.push(`${path}: ${describeFileError(error)}`),
    );
  }
  const shared = parseSharedTemplates(files);
  return errors.length + shared.errors.length > 0
    ? { ok: false, errors: [...errors, ...shared.errors] }
    : { ok: true, templates: shared.templates };
}
