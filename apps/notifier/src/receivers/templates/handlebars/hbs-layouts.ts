import type { HbsPartial } from './hbs-defaults';
import chat from './layouts/tocsin.chat.hbs';
import email from './layouts/tocsin.email.hbs';
import push from './layouts/tocsin.push.hbs';
import text from './layouts/tocsin.text.hbs';

/**
 * The files that lay out Tocsin's message. Each is complete in itself, so a copy works under any name. A user's file
 * with the same name replaces the built-in one.
 */
export const LAYOUTS: readonly HbsPartial[] = [
  { name: 'tocsin.email', text: email },
  { name: 'tocsin.text', text },
  { name: 'tocsin.chat', text: chat },
  { name: 'tocsin.push', text: push },
];
