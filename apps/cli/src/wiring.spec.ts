import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));

const sources = globSync('{apps,libs}/*/src/**/*.ts', { cwd: root })
  .filter((file) => !/\.(spec|contract)\.ts$|\/testing\/|^apps\/ui\//.test(file))
  .map((file) => ({ file, text: readFileSync(root + file, 'utf8') }));

/** The classes of all files that can declare a service. Parsing the other files would only cost time. */
const classes = sources
  .filter(({ file, text }) => /\.(service|module)\.ts$/.test(file) || /@Injectable|class \w+Service/.test(text))
  .flatMap(({ file, text }) => {
    const { statements } = ts.createSourceFile(file, text, ts.ScriptTarget.Latest);
    return statements.filter(ts.isClassDeclaration).map((node) => describeClass(file, text, node));
  });

function describeClass(file: string, text: string, node: ts.ClassDeclaration) {
  const modifiers = (node.modifiers ?? []).map(({ pos, end }) => text.slice(pos, end));
  const hasDecorator = (name: string): boolean => modifiers.some((modifier) => modifier.includes(`@${name}(`));
  const flags = ts.getCombinedModifierFlags(node);
  return {
    file,
    name: node.name?.text ?? '',
    isExported: (flags & ts.ModifierFlags.Export) !== 0,
    isAbstract: (flags & ts.ModifierFlags.Abstract) !== 0,
    isInjectable: hasDecorator('Injectable'),
    isModule: hasDecorator('Module'),
  };
}

/** Returns the location of each class that breaks a rule. Fails if the rule applies to no class. */
function listViolations(examined: typeof classes, isValid: (one: (typeof classes)[number]) => boolean): string[] {
  expect(examined).not.toEqual([]);
  return examined.filter((one) => !isValid(one)).map(({ file, name }) => `${file}: ${name}`);
}

describe('the wiring of docs/contributing/conventions.md', () => {
  it('has no interface that bundles the dependencies of a class', () => {
    expect(sources).not.toEqual([]);
    const bundles = sources.filter(({ text }) => /\binterface \w*(Parts|Dependencies|Deps)\b/.test(text));
    expect(bundles.map(({ file }) => file)).toEqual([]);
  });

  it('marks every service as injectable', () => {
    // A service's file may also hold its injection tokens, its errors, and private helpers.
    const services = classes
      .filter(({ name, isAbstract }) => !isAbstract && !name.endsWith('Error'))
      .filter(({ file, name, isExported }) => name.endsWith('Service') || (isExported && file.endsWith('.service.ts')));
    expect(listViolations(services, ({ isInjectable }) => isInjectable)).toEqual([]);
  });

  it('declares only modules in module files', () => {
    const declared = classes.filter(({ file }) => file.endsWith('.module.ts'));
    expect(listViolations(declared, ({ isModule }) => isModule)).toEqual([]);
  });
});
