import type { SuppressionNote } from '../../notifications/notification-record';

/** `2026-02-03 14:30 UTC` */
export function minuteText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** `silenced by jane until 2026-02-03 14:30 UTC: moving eu1` */
export function suppressionText({ kind, by, comment, untilMs }: SuppressionNote): string {
  const author = by === '' ? '' : ` by ${by}`;
  const end = untilMs === null ? '' : ` until ${minuteText(untilMs)}`;
  const why = comment.trim() === '' ? '' : `: ${comment}`;
  // Titles and headings may contain the text.
  return `${kind}${author}${end}${why}`.replace(/\s+/g, ' ').trim();
}
