// Links between the Markdown files of the checkout, with the rules of GitHub.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

const isFolder = (path: string) => statSync(root + path).isDirectory();

/** The id that a heading gets, without the number that makes it unique. */
export const slugify = (heading: string) =>
  heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');

/** Where a link in a page leads, as a path from the root of the checkout; a folder leads to its README.
 *  `null`: to another site. */
export function targetOf(page: string, link: string): { path: string; anchor: string } | null {
  if (/^[a-z]+:/.test(link)) return null;
  const [file = '', anchor = ''] = link.split('#');
  const path = file === '' ? page : posix.join(posix.dirname(page), file);
  const readme = posix.join(path, 'README.md');
  return { path: existsSync(root + readme) ? readme : path, anchor };
}

/** Of a page on the website. */
export function urlOf(path: string): string {
  return `/${path.replace(/README\.md$/, '').replace(/\.md$/, '.html')}`;
}

/** The links of a page that lead to no file, or to no heading of it. */
export function deadLinks(page: string): string[] {
  return linksOf(page).filter((link) => leadsNowhere(page, link));
}

export function linksOf(page: string): string[] {
  return Array.from(textOf(page).matchAll(/\]\(([^)\s]+)\)/g), ([, link = '']) => link);
}

export function leadsNowhere(page: string, link: string): boolean {
  const target = targetOf(page, link);
  if (target === null) return false;
  if (!existsSync(root + target.path) || isFolder(target.path)) return true;
  return target.anchor !== '' && !anchorsOf(target.path).has(target.anchor);
}

function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading = ''] of textOf(page).matchAll(/^#+ (.*)/gm)) {
    const slug = slugify(heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1'));
    let anchor = slug;
    for (let number = 1; anchors.has(anchor); number++) anchor = `${slug}-${number}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** Without blocks of code: they contain no links, and their comments look like headings. */
const textOf = (page: string) => readFileSync(root + page, 'utf8').replaceAll(/^ *```.*?^ *```$/gms, '');
