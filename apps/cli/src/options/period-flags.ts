import { choice, type Flag, text } from '../command-line/flag';

/** Returns the flags of a command that summarizes a period. `defaultFrom` is how long ago it starts, such as `7d`. */
export function periodFlags(defaultFrom: string): Flag[] {
  return [
    text('from', 'TIME', 'Start of the period.', defaultFrom),
    text('to', 'TIME', 'End of the period.', '0s'),
    text('location', 'ZONE', 'Time zone of the night (22:00 to 08:00), such as Europe/Berlin.', 'Local'),
    { ...choice('output', ['text', 'markdown', 'json'], 'Output format.'), short: 'o' },
  ];
}
