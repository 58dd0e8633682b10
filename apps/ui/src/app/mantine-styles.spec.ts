import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const source = fileURLToPath(new URL('..', import.meta.url));
const mantine = dirname(createRequire(import.meta.url).resolve('@mantine/core/styles.css'));

/** Names of the components that the web UI imports. */
function usedComponents(): string[] {
  const files = readdirSync(source, { recursive: true }).map((file) => join(source, String(file)));
  const texts = files.filter((file) => file.endsWith('.tsx')).map((file) => readFileSync(file, 'utf8'));
  const imports = texts.flatMap((text) => [...text.matchAll(/import \{([^}]*)\} from '@mantine\/core'/g)]);
  return imports.flatMap(([, names = '']) => names.split(',').map((name) => name.trim()));
}

/** Adds the names of the styles that a module and its imports need. */
function addStyles(module: string, styles: Set<string>, seen = new Set<string>()): void {
  if (seen.has(module) || !existsSync(module)) return;
  seen.add(module);
  const [, name] = /([^/]+)\.module\.(?:css\.)?mjs$/.exec(module) ?? [];
  if (name !== undefined) styles.add(name);
  for (const [, path = ''] of readFileSync(module, 'utf8').matchAll(/from\s*"(\.[^"]+)"/g))
    addStyles(resolve(dirname(module), path), styles, seen);
}

describe('mantine-styles', () => {
  it('has the styles of all components that the page uses', () => {
    const needed = new Set<string>();
    for (const name of usedComponents()) addStyles(`${mantine}/esm/components/${name}/${name}.mjs`, needed);
    const list = readFileSync(join(source, 'app/mantine-styles.ts'), 'utf8');
    expect(needed).toContain('Button');
    expect([...needed].filter((name) => !list.includes(`/${name}.layer.css`))).toEqual([]);
  });
});
