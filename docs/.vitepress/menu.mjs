// The menu of the website is docs/README.md: a part for each heading, and in it an entry for each row or item of a list.
import { readFileSync } from 'node:fs';
import { targetOf, urlOf } from './links';

const read = (name) => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8');

export function menu() {
  const [, ...parts] = read('README.md').split(/^## /m);
  return parts.map((part) => {
    const [text, ...lines] = part.split('\n');
    return { text, items: lines.filter((line) => /^[-|] .*\]\(/.test(line)).map(entryOf) };
  });
}

function entryOf(line) {
  const items = linksIn(line).map(withKinds);
  const subject = /^\| ([^|]*) \|/.exec(line)?.[1];
  if (subject === undefined) return items[0];
  return items.length === 1 ? { ...items[0], text: subject } : { text: subject, collapsed: true, items };
}

function withKinds(item) {
  if (item.link !== '/docs/receivers.html') return item;
  const items = linksIn(read('receivers.md')).filter(({ link }) => link.startsWith('/docs/receivers/'));
  return { ...item, collapsed: true, items };
}

function linksIn(text) {
  return Array.from(text.matchAll(/\[([^[\]]*)\]\(([^():]*)\)/g), ([, name, link]) => {
    const { path, anchor } = targetOf('docs/README.md', link);
    // Names of files and products stay as they are.
    const isName = name.includes('.') || path.startsWith('docs/receivers/');
    return {
      text: isName ? name : name[0].toUpperCase() + name.slice(1),
      link: urlOf(path) + (anchor && `#${anchor}`),
    };
  });
}
