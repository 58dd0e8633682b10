import { setTimeout as sleep } from 'node:timers/promises';
import type { Health, Member } from '@tocsin/api/health';
import { machineClock, resultWithin } from '@tocsin/common/time/clock';
import { callNotifier, callServer, isAbsentAtDefaultUrl } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { stripControlCharacters } from '../command-line/text-output';

/**
 * The result of reloading one server. `isOptional` is true if the user gave no URL and nothing listens on the default
 * URL. Such a server can be skipped, because many installations run only a notifier or only an evaluator.
 */
type Outcome = { readonly ok: true } | { readonly ok: false; readonly error: string; readonly isOptional: boolean };

const SERVERS = ['notifier', 'evaluator'] as const;

/** A notifier hears of another instance's reload with the next heartbeats, which are a second apart. */
const HEARTBEAT_WAIT_MS = 3_000;
const POLL_MS = 250;

/** A notifier that hangs may delay the evaluator's reload only this long. */
const MEMBERS_TIMEOUT_MS = 5_000;

/** Runs `tocsin reload`, which tells the notifier and the evaluator to reload their configuration files. */
export const reload: RunCommand = async (flags, _args, console) => {
  const members = await loadMembers(flags);
  const outcomes = await Promise.all(SERVERS.map((server) => reloadServer(flags, `${server}.url`)));
  const isAnyRunning = outcomes.some((outcome) => outcome.ok || !outcome.isOptional);
  let exitCode = 0;
  for (const [index, outcome] of outcomes.entries()) {
    const server = SERVERS[index];
    if (outcome.ok) {
      console.out(`Reloaded the ${server}.\n`);
    } else if (outcome.isOptional && isAnyRunning) {
      console.out(
        `Skipped the ${server}: none is running at the default address. Set --${server}.url to reload one.\n`,
      );
    } else {
      console.err(`tocsin: error: cannot reload the ${server}: ${outcome.error}\n`);
      exitCode = 1;
    }
  }
  const calledRoles = SERVERS.filter((_, index) => outcomes[index]?.ok || !outcomes[index]?.isOptional);
  for (const member of await findOmittedMembers(flags, members, calledRoles)) console.out(describeOmission(member));
  return exitCode;
};

/** Returns the instances that the notifier knows of. Empty if it doesn't say, which must not prevent a reload. */
async function loadMembers(flags: FlagValues): Promise<readonly Member[]> {
  const call = { path: '/api/tocsin/v1/health', expectedField: 'members' };
  const health = await resultWithin(
    machineClock,
    MEMBERS_TIMEOUT_MS,
    callNotifier<Health>(flags, call).catch(() => null),
  );
  return stripControlCharacters(health?.members ?? []);
}

/**
 * Returns the instances that haven't tried to reload since `before`. A URL can't tell which instance got the request,
 * because it may be that of a load balancer.
 */
async function findOmittedMembers(
  flags: FlagValues,
  before: readonly Member[],
  calledRoles: readonly Member['role'][],
): Promise<Member[]> {
  if (before.length === 0) return [];
  const keysBefore = new Set(before.map(toReloadKey));
  const isOmitted = (member: Member): boolean => keysBefore.has(toReloadKey(member));
  const deadlineMs = performance.now() + HEARTBEAT_WAIT_MS;
  for (;;) {
    const members = await loadMembers(flags);
    const membersByRole = Map.groupBy(members, ({ role }) => role);
    const isReportDue = calledRoles.some((role) => membersByRole.get(role)?.every(isOmitted));
    if (!isReportDue || performance.now() >= deadlineMs) return members.filter(isOmitted);
    await sleep(POLL_MS);
  }
}

function toReloadKey({ role, name, report }: Member): string {
  return JSON.stringify([role, name, report?.reload.loadedAt, report?.reload.failure?.at]);
}

function describeOmission({ role, name, address, report }: Member): string {
  return `Not reloaded: the ${role} on ${report?.hostname ?? name} (${address}). Set --${role}.url to reload it.\n`;
}

async function reloadServer(flags: FlagValues, urlFlag: string): Promise<Outcome> {
  try {
    await callServer(flags, { method: 'POST', path: '/-/reload' }, urlFlag);
    return { ok: true };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const isOptional = isAbsentAtDefaultUrl(error, flags, urlFlag);
    const inFiles = error.message.split('failed to reload config: ')[1];
    const message = inFiles === undefined ? error.message : `it keeps its previous configuration\n${inFiles}`;
    return { ok: false, error: message, isOptional };
  }
}
