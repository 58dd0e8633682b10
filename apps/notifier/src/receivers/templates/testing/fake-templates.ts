import { type Rendered, type Templates } from '../templates';

/**
 * A small substitute for template engines: `{{ template "x.default.title" . }}` gives `x.default.title`, `{{ NAME }}`
 * and `{{ .NAME }}` give a value from `values`, and texts with `{{ broken }}` fail.
 */
export function fakeTemplates(values: Readonly<Record<string, string>> = {}): Templates {
  const render = (source: string): Rendered => {
    if (/\{\{ \.?broken \}\}/.test(source)) return { ok: false, error: BROKEN };
    const text = source.replace(
      /\{\{ ?(?:template "([^"]*)" \.|([^}]*?)) ?\}\}/g,
      (_, template?: string, name?: string) => {
        return template ?? values[name ?? ''] ?? values[name?.replace(/^\./, '') ?? ''] ?? `<${name}>`;
      },
    );
    return { ok: true, text };
  };
  const run = { text: render, html: render };
  return { of: () => run, once: () => run };
}

/** The error of texts with `{{ broken }}`. */
export const BROKEN = 'template: :1:3: executing "" at <broken>: it is broken';

/** The same error without parts of the template. */
export const BROKEN_SECRET = 'template: :1:3: it is broken';
