/**
 * What a reader does with the blocks of a page:
 *
 * | Block | The reader |
 * |---|---|
 * | `sh` | runs the commands. They must succeed |
 * | `console` | runs each line with `$`, and sees the lines below it |
 * | `log` | sees these lines in the terminal of the server |
 * | `diff`, after a paragraph with **`NAME`** | makes that change to the file |
 * | any other, after a paragraph with **`NAME`** | writes that file, or adds to it if the paragraph begins with "Append" |
 */
export type Step =
  | { readonly kind: 'command'; readonly text: string; readonly output: readonly string[] }
  | { readonly kind: 'log'; readonly output: readonly string[] }
  | { readonly kind: 'edit'; readonly name: string; readonly before: string; readonly after: string }
  | { readonly kind: 'file'; readonly name: string; readonly text: string; readonly isAppended: boolean };

export function parseSteps(page: string): Step[] {
  const blocks = page.matchAll(/^( *)```(\w*)\n(.*?)^\1```$/gms);
  return [...blocks].flatMap(({ 1: indent = '', 2: language, 3: body = '', index }): Step[] => {
    const text = body.replace(new RegExp(`^${indent}`, 'gm'), '');
    if (language === 'sh') return listCommands(text).map((command) => ({ kind: 'command', text: command, output: [] }));
    if (language === 'log') return [{ kind: 'log', output: text.split('\n') }];
    if (language === 'console') {
      const [, ...commands] = text.split(/^\$ /m).map((part) => part.split('\n'));
      return commands.map(([command = '', ...output]) => ({ kind: 'command', text: command, output }));
    }
    const paragraph = page.slice(0, index).trimEnd().split('\n\n').at(-1) ?? '';
    const [, name] = /\*\*`([\w/.-]+\.\w+)`\*\*/.exec(paragraph) ?? [];
    if (name === undefined) return [];
    if (language === 'diff') return [{ kind: 'edit', name, before: omitLines(text, '+'), after: omitLines(text, '-') }];
    return [{ kind: 'file', name, text, isAppended: paragraph.startsWith('Append') }];
  });
}

/** Returns one side of a diff: the lines that don't have this marker, without their first column. */
function omitLines(diff: string, marker: '+' | '-'): string {
  const lines = diff.split('\n').filter((line) => !line.startsWith(marker));
  return lines.map((line) => line.slice(1)).join('\n');
}

/** Indented lines and `done` continue a command. A block that sets variables or has a here-document is one command. */
function listCommands(block: string): string[] {
  const commands = /<<|^\w+=\S*$|^\w+=\$\(/m.test(block) ? [block] : block.split(/\n(?!done\b)(?=[\w./~{])/);
  return commands.map((command) => command.trim());
}

/** Returns the documented lines that the output lacks. Times and spaces may differ, and `…` matches any text. */
export function missingLines(documented: readonly string[], output: string): string[] {
  const plain = (line: string) =>
    line
      .replace(/\b\d\d:\d\d(:\d\d)?\b/g, 'TIME')
      .replace(/\b\d+ ms\b/g, 'MS')
      .replace(/\b[A-Z][a-z]{2} \d{1,2} [A-Z][a-z]{2}(?= TIME)/g, 'DAY')
      .replace(/\b[A-Z][a-z]{2} \d{4}-\d\d-\d\d TIME [A-Z+-][\w+-]*/g, 'DATE')
      .replace(/\s+/g, ' ')
      .trim();
  const lines = output.split('\n').map(plain);
  return documented.filter((wanted) => {
    const parts = plain(wanted).split('…');
    const pattern = new RegExp(`^${parts.map((part) => part.replace(/[^\w ]/g, '\\$&')).join('.*')}$`);
    return wanted.trim() !== '' && !lines.some((line) => pattern.test(line));
  });
}
