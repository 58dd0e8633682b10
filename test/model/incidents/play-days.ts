import { ascending } from '@tocsin/common/order';
import { HOUR_MS, START_MS } from '../night/night';
import { createSilence } from '../night/play-night';
import { connectResponder } from '../night/responders';
import { Senders } from '../night/senders';
import { settle, withoutTurns } from '../settle';
import { type Days, drawDays, type TimedAction } from './days';
import { IncidentCluster } from './incident-cluster';
import { formatTime, listBrokenRules, type PlayedDays } from './rules';

/** Plays the days of a seed. Returns the rules that they break and what happened, or null if they break none. */
export async function checkDays(seed: number, days = drawDays(seed)): Promise<string | null> {
  const played = await playDays(days);
  const broken = listBrokenRules(played);
  if (broken.length === 0) return null;
  return [`days ${seed}:`, ...broken, '', JSON.stringify(days.settings), ...describeDays(played), ''].join('\n');
}

async function playDays(days: Days): Promise<PlayedDays> {
  const cluster = await IncidentCluster.create(days);
  const { world, own, escalated, disturbed } = cluster;
  const senders = new Senders(cluster);
  const happened: TimedAction[] = [];
  const endMs = days.actions.at(-1)!.atMs + 2 * HOUR_MS;
  // Each action waits for the one before it, so that downtime can delay them, but can't change their order.
  const actAll = async (): Promise<void> => {
    for (const action of days.actions) {
      await cluster.sleep(Math.max(1, START_MS + action.atMs - world.nowMs));
      const done = await act(action, cluster, senders);
      if (done !== null) happened.push({ ...done, atMs: world.nowMs - START_MS });
    }
  };
  await withoutTurns(async () => {
    cluster.startAll();
    await world.runUntil(START_MS);
    world.faults = days.faults;
    senders.repeat();
    void actAll();
    await world.runUntil(START_MS + endMs);
    cluster.stopAll();
    await settle();
  });
  return { settings: days.settings, endMs, happened, disturbed, own, escalated, isLooping: cluster.isLooping };
}

/** Resolves with the action once it has taken effect, or with null if it changed nothing. */
async function act(action: TimedAction, cluster: IncidentCluster, senders: Senders): Promise<TimedAction | null> {
  const { world } = cluster;
  switch (action.kind) {
    case 'fires':
    case 'resolves': {
      const changed = await senders.change(action);
      await senders.posted;
      // With its old start, an alert that returns would still be acknowledged if no flush had seen its timeout.
      senders.forgetStart(action.alert);
      return changed && action;
    }
    case 'silence': {
      const silence = createSilence(action.alert, world.nowMs, action.forMs);
      await cluster.ask((notifier) => notifier.putSilence(silence));
      return { ...action, forMs: silence.endsAtMs - world.nowMs };
    }
    case 'acknowledges':
    case 'unacknowledges': {
      const responder = await connectResponder(cluster, undefined);
      const accepted = await responder.request(action);
      return accepted.length === 0 ? null : action;
    }
    case 'service':
      cluster.failRequests(action.behavior, action.forMs);
      return action;
    case 'downtime':
      cluster.blackOut(action.forMs);
      return action;
    case 'Redis outage':
      cluster.beginRedisOutage(action.forMs);
      return action;
  }
}

function describeDays({ happened, disturbed, own, escalated }: PlayedDays): string[] {
  const actions = happened.map(({ atMs, kind, ...details }) => ({ atMs, text: `${kind} ${JSON.stringify(details)}` }));
  const faults = disturbed.flatMap(({ fromMs, what }) => (what === null ? [] : { atMs: fromMs, text: `  ${what}` }));
  const requests = [own, escalated].flatMap(({ team, requests: all }) =>
    all.map(({ atMs, command, state, wakesTeam }) => {
      return { atMs, text: `    ${team} gets ${command}: ${state}${wakesTeam ? ', the team is woken' : ''}` };
    }),
  );
  return [...actions, ...faults, ...requests]
    .sort(ascending('atMs'))
    .map(({ atMs, text }) => `${formatTime(atMs)} ${text}`);
}
