import { quote } from '@tocsin/go/text/quote';
import { LAYOUTS } from '@tocsin/notifier/templates';
import { type RunCommand, UsageError } from '../command-line/command';
import { toLines } from '../command-line/text-output';

/**
 * Runs `tocsin template show`. It accepts `email`, `tocsin.email`, and `tocsin.email.hbs` for the same layout. Throws a
 * `UsageError` if there is no such layout.
 */
export const showTemplate: RunCommand = async (_flags, [wanted], console) => {
  const names = LAYOUTS.map(({ name }) => name);
  if (wanted === undefined) {
    console.out(toLines(names));
    return 0;
  }
  const bare = wanted.replace(/\.hbs$/, '');
  const layout = LAYOUTS.find(({ name }) => name === bare || name === `tocsin.${bare}`);
  if (layout === undefined) throw new UsageError(`unknown layout ${quote(wanted)}; available: ${names.join(', ')}`);
  console.out(layout.text);
  return 0;
};
