import { stat } from 'node:fs/promises';
import { fileReason } from '@tocsin/common/errors/input-errors';
import { reasonOf } from '@tocsin/common/log/log';
import { alternatives, hasWildcard } from '@tocsin/config/file-pattern';
import { filesMatchingDeep } from '@tocsin/config/file-pattern.loader';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { quote } from '@tocsin/go/text/quote';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client.client';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';

export type RuleText = { ok: true; text: string } | { ok: false; error: string };

/** The texts of files by name. All are read before the first one is parsed, which may take a second: the files belong together. */
export async function readRuleTexts(
  patterns: readonly string[],
  http: HttpClientOptions,
): Promise<ReadonlyMap<string, RuleText>> {
  const texts = new Map<string, RuleText>();
  const files = new Set<string>();
  for (const pattern of patterns) {
    try {
      for (const file of await filesOf(pattern)) files.add(file);
    } catch (error) {
      texts.set(pattern, { ok: false, error: reasonOf(error) });
    }
  }
  for (const file of files) {
    const name = nameOf(file, texts);
    const read = await readRuleText(file, http);
    texts.set(name, read.ok ? read : { ok: false, error: `${name}: ${read.error}` });
  }
  return texts;
}

/** The files of a path, pattern or URL. Throws if a path does not exist. */
export async function filesOf(pattern: string): Promise<string[]> {
  if (isRuleUrl(pattern)) return [pattern];
  const [, scheme] = /^(\w+):\/\//.exec(pattern) ?? [];
  if (scheme !== undefined)
    throw new Error(`${quote(pattern)}: unsupported scheme ${scheme} of a rule file, expected http, https or a path`);
  if (!hasWildcard(pattern) && alternatives(pattern).length === 1) {
    if (!(await isFile(pattern))) throw new Error(`${quote(pattern)} does not point to an existing file`);
    return [pattern];
  }
  return filesMatchingDeep(pattern);
}

/** The name of a file, without secrets: it is in the API, in metrics and in alerts. `others`: URLs can differ only in a secret. */
function nameOf(file: string, others: ReadonlyMap<string, RuleText>): string {
  if (!isRuleUrl(file)) return file;
  const name = hideUrlSecrets(file.replace(/^(https?:\/\/)[^/?#]*@/, '$1'));
  let unique = name;
  for (let count = 2; others.has(unique); count++) unique = `${name} (${count})`;
  return unique;
}

async function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => !found.isDirectory(),
    () => false,
  );
}

const TIMEOUT_MS = 30_000;
const MAX_BYTES = 64 * 1024 * 1024;

/** Whether a rule file is on a web server. Source: vmalert. */
export function isRuleUrl(file: string): boolean {
  return /^https?:\/\//.test(file);
}

/** The text of a rule file, with `%{NAME}` replaced by environment variables, as in vmalert. */
export async function readRuleText(file: string, http: HttpClientOptions): Promise<RuleText> {
  const read = isRuleUrl(file) ? await fetchText(file, http) : await readText(file);
  if (!read.ok) return read;
  const text = read.text.replace(/%\{([^{}\n]+)\}/g, (all, name: string) => http.environment[name] ?? all);
  return { ok: true, text };
}

async function readText(file: string): Promise<RuleText> {
  try {
    return { ok: true, text: await readTextFile(file) };
  } catch (error) {
    return { ok: false, error: fileReason(error) };
  }
}

async function fetchText(url: string, options: HttpClientOptions): Promise<RuleText> {
  const http = new HttpClient(DEFAULT_HTTP_CONFIG, options);
  try {
    const response = await http.request('GET', url, { timeoutMs: TIMEOUT_MS, maxBodyBytes: MAX_BYTES });
    if (response.kind === 'error') return { ok: false, error: response.message };
    if (response.status !== 200) return { ok: false, error: `bad response status ${response.status}` };
    if (response.truncated) return { ok: false, error: `longer than ${MAX_BYTES} bytes` };
    return { ok: true, text: response.body };
  } finally {
    await http.close();
  }
}
