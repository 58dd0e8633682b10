import { afterAll, describe, expect, it } from 'vitest';
import { Alertmanager } from '../../support/alertmanager';
import { type Bundle, configOf, makeBundle } from '../../support/differential/bundle';
import { difference, logsOf, play, type Player, Unanswered } from '../../support/differential/run-bundle';
import { seededRandom } from '../../support/random';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const IS_LONG = process.env['TOCSIN_LONG'] === '1';
const SCRIPTS = 20;
const random = seededRandom('scripts for Alertmanager and Tocsin', 672_365_284);
const bundles = Array.from({ length: IS_LONG ? 12 : 2 }, (_, index) => ({
  index,
  seed: random.integer(1, 2 ** 31),
  reloads: index % 2 === 1,
}));

/** Duration of a unit in each attempt, ms. A difference counts only if it occurs in all attempts. In the last one, the
 *  time between steps is so long that a busy machine cannot change their order. */
const UNITS_MS = [1_200, 1_200, 3_600, 10_800];

/** After a reload, Alertmanager adds resolved alerts that it still stores to their groups and notifies about them
 *  again. Tocsin does not. So both remove resolved alerts quickly. */
const FORGET = '--alerts.gc-interval=300ms';

/**
 * Runs the same random scripts of alerts, silences, timeouts and reloads against a real Alertmanager and Tocsin at the same
 * time. Each receiver must get the same notifications for each group, in the same order.
 */
describe('notifications of Alertmanager and Tocsin', () => {
  it.each(bundles)(
    `are the same for ${SCRIPTS} random scripts (bundle $index, seed $seed, reloads: $reloads)`,
    async ({ seed, reloads }) => {
      let differing = makeBundle(seed, SCRIPTS, reloads, 0).scripts;
      let differences = new Map<string, string>();
      for (const unitMs of UNITS_MS) {
        if (differing.length === 0) break;
        const ids = new Set(differing.map(({ id }) => id));
        const bundle = makeBundle(seed, SCRIPTS, reloads, unitMs);
        const scripts = bundle.scripts.filter(({ id }) => ids.has(id));
        differences = await playToBoth({ ...bundle, scripts }).catch((error: unknown) => {
          if (error instanceof TocsinHangs) throw error;
          // For example, a step was so late that a server rejected it, or Alertmanager hangs.
          return new Map(scripts.map(({ id }) => [id, String(error)]));
        });
        differing = scripts.filter(({ id }) => differences.has(id));
      }
      const report = differing.map((script) => `${differences.get(script.id)}\n${JSON.stringify(script)}`);
      expect(report.join('\n\n')).toBe('');
    },
    360_000,
  );
});

/** Always fails the test, unlike other errors. */
class TocsinHangs extends Error {}

/** Differences by script id. */
async function playToBoth(bundle: Bundle): Promise<Map<string, string>> {
  const [peerSink, ourSink] = [await started.add(WebhookSink.start()), await started.add(WebhookSink.start())];
  const peer = await Alertmanager.start(configOf(bundle, 0, peerSink.url), bundle.reloads ? [FORGET] : []);
  const tocsin = await startNotifier({
    config: configOf(bundle, 0, ourSink.url),
    flags: bundle.reloads ? ['--dispatch.restart-timers-on-reload', FORGET] : [],
  });
  try {
    const startMs = Date.now() + 1_000;
    const players: Player[] = [
      { url: peer.url, reload: () => peer.reload(configOf(bundle, 1, peerSink.url)) },
      {
        url: tocsin.url,
        reload: async () => {
          tocsin.writeConfig(configOf(bundle, 1, ourSink.url));
          const answer = await tocsin.reload();
          if (!answer.ok) throw new Error(await answer.text());
        },
      },
    ];
    await Promise.all(players.map((player) => play(bundle, player, startMs))).catch((error: unknown) => {
      const isOurs = error instanceof Unanswered && error.url === tocsin.url;
      throw isOurs ? new TocsinHangs(`${error.message}; it printed:\n${tocsin.process.tail()}`) : error;
    });
  } finally {
    await Promise.all([peer.stop(), tocsin.stop()]);
  }
  const [theirs, ours] = [logsOf(bundle, peerSink), logsOf(bundle, ourSink)];
  return new Map(
    bundle.scripts.flatMap(({ id }) => {
      const found = difference(theirs.get(id) ?? new Map(), ours.get(id) ?? new Map());
      return found === null ? [] : [[id, found] as const];
    }),
  );
}
