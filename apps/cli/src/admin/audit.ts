import type { AuditEntries } from '@tocsin/api/access';
import { callNotifier } from '../client/call-api';
import type { RunCommand } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable } from '../command-line/text-output';
import { readPeriodQuery } from '../command-line/time-flags';

const FILTERS = ['login', 'limit'];

/** Runs `tocsin audit`, which prints who changed what. */
export const audit: RunCommand = async (flags, _args, console) => {
  const path = `/api/tocsin/v1/audit?${readPeriodQuery(flags, FILTERS, Date.now())}`;
  const response = await callNotifier<AuditEntries>(flags, { path, expectedField: 'entries' });
  console.out(formatOutput(flags, response, formatEntries));
  const oldest = response.entries.at(-1);
  if (response.hasMore && oldest) console.err(`There are older entries. To see them, add --to=${oldest.at}\n`);
  const { historyBeginsAt } = response;
  if (historyBeginsAt !== undefined && (flags.isSet('from') || flags.isSet('to'))) {
    console.err(`The audit log begins at ${formatEventTime(historyBeginsAt)}.\n`);
  }
  return 0;
};

function formatEntries({ entries }: AuditEntries): string {
  if (entries.length === 0) return 'No changes.\n';
  const rows = entries.map((one) => [formatEventTime(one.at), one.login || '-', one.via, one.action, one.summary]);
  return formatTitledTable([['TIME', 'LOGIN', 'VIA', 'ACTION', 'SUMMARY'], ...rows]);
}
