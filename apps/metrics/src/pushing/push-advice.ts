const NAMES = 'Names consist of letters, digits and _, and do not begin with a digit or __';
const LINE = 'Write a line as: name{label="value",other="value"} 1.5';
const SLASH = 'A value that has a slash, also as %2F, or is empty must be in base64: /branch@base64/YS9i for "a/b"';

/** Advice for each kind of error. The first matching pattern wins. */
const ADVICE: readonly (readonly [rejection: RegExp, advice: string])[] = [
  [/^odd number of components/, `Write /LABEL/VALUE for each label, and no slash at the end. ${SLASH}`],
  [/^improper label name/, `${NAMES}. ${SLASH}`],
  [/^invalid base64/, 'Use base64url on one line, with - and _ instead of + and /. An empty value is a single ='],
  [/^job name is required/, 'Push to /metrics/job/NAME. Is a variable empty?'],
  [/end of input stream$/, 'End the last line with a line break. With curl, use --data-binary: -d removes line breaks'],
  [/\\r"$/, 'End lines with \\n, not with \\r\\n as on Windows'],
  [/got "[^"\\]*\\\\n/, 'The text has a backslash and an n instead of a line break: use printf instead of echo'],
  [/as timestamp, got ""$/, 'Remove the blank behind the value'],
  [/timestamps?\b/, 'Remove what is behind the value, and send one sample a line: pushed values are always current'],
  [/as value, got ""$/, 'The line has no value. Is a variable empty?'],
  [/as value, got "-?\d+,\d+"$/, 'Write the number with a decimal point, for example with LC_ALL=C'],
  [/as value, got "[-./][a-z_]/i, `${NAMES}: replace other characters by _`],
  [/as value, got/, `A value is a number without quotes or unit; texts belong into labels. ${LINE}`],
  [/at start of label value/, `Put the value in double quotes, and take care that the shell keeps them. ${LINE}`],
  [
    /end of label value|escape sequence|unescaped new-line/,
    `In a text, write \\\\ for \\, \\" for " and \\n for a line break. ${LINE}`,
  ],
  [/second (?:TYPE|HELP) line/, 'Write TYPE and HELP once for each name, before its first sample'],
  [/unknown metric type/, 'Write counter, gauge, histogram, summary or untyped, and nothing behind it'],
  [
    /(?:invalid|after) (?:metric |label )?name|not the name/,
    `${NAMES}. Send text in UTF-8 without BOM, not JSON. ${LINE}`,
  ],
  [/was pushed twice$/, 'Send each series once, or add a label in which they differ'],
  [/is already in the group/, 'Push it to that group, or add a label in which they differ'],
  [/ a part /, 'Rename one of them, or give both pushes the same "# TYPE" line'],
  [/must not have the label|is reserved$|duplicate label names|a label twice$/, 'Rename or remove the label'],
];

/**
 * Appends a line that says how to fix the error. The error itself keeps the Pushgateway's wording, so that users can
 * search for it.
 */
export function withAdvice(rejection: string): string {
  const [, advice] = ADVICE.find(([pattern]) => pattern.test(rejection.slice(0, 1_000))) ?? [];
  return advice === undefined || rejection.includes('\n') ? rejection : `${rejection}\n${advice}`;
}
