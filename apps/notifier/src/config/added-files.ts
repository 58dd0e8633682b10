import type { Position } from '@tocsin/config/yaml-document';

/** A file with further settings, beside `alertmanager.yml`. */
export interface AddedFile {
  readonly file: string;
  readonly text: string;
}

/** Puts other files behind `alertmanager.yml`, each as a further document. So each value keeps its own position. */
export function withFiles(main: string, added: readonly Pick<AddedFile, 'text'>[]): string {
  return [main, ...added.map(({ text }) => text)].join(SEPARATOR);
}

const SEPARATOR = '\n---\n';

/** Turns positions in the text of `withFiles` into those in the files. `inMain`: the same for the main text alone. */
export function positionInFile(
  main: string,
  added: readonly AddedFile[],
  inMain: (at: Position) => Position = (at) => at,
): (at: Position) => Position {
  const starts: { readonly file: string; readonly lines: number }[] = [];
  let lines = 0;
  for (const [at, text] of [main, ...added.map((one) => one.text)].entries()) {
    const file = added[at]?.file;
    lines += text.split('\n').length + 1;
    if (file !== undefined) starts.unshift({ file, lines });
  }
  return (at) => {
    const start = starts.find((one) => at.line > one.lines);
    return start === undefined ? inMain(at) : { ...at, file: start.file, line: at.line - start.lines };
  };
}
