import { describeFileError, type InputError } from '@tocsin/common/errors/input-errors';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { comparePositions, formatFindings, type YamlFinding } from '@tocsin/config/yaml-document';
import { toYamlValues } from '@tocsin/config/yaml-values';
import { type Failures, type Result, toFailure } from '@tocsin/go/failure';

/** A file's parsed content, or its errors with one line each, including file, line, and column. */
export type LoadedFile<Value> = Result<{ value: Value }>;

type Parsed = { ok: true } | Failures<InputError>;

/** Reads a YAML file and parses its content with `parse`. */
export async function loadYamlFile<Content extends Parsed>(
  file: string,
  parse: (content: unknown) => Content,
): Promise<LoadedFile<Extract<Content, { ok: true }>>> {
  let text: string;
  try {
    text = await readTextFile(file);
  } catch (error) {
    return toFailure(`${file}: ${describeFileError(error)}`);
  }
  const refuse = (findings: readonly YamlFinding[]) =>
    toFailure(formatFindings(file, findings.toSorted(comparePositions)));
  const parsed = parseYaml(text);
  if (!parsed.ok) return refuse(parsed.findings);
  const values = toYamlValues(parsed.document);
  if (values.findings.length > 0) return refuse(values.findings);
  const content: Parsed = parse(values.value);
  if (content.ok) return { ok: true, value: content as Extract<Content, { ok: true }> };
  return refuse(
    content.errors.map(({ path, message }) => {
      const name = path.at(-1);
      return values.finding(path, typeof name === 'string' ? `${name}: ${message}` : message);
    }),
  );
}
