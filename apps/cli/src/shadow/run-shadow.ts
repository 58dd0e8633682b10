import { join } from 'node:path';
import { machineClock } from '@tocsin/common/time/clock';
import { AlertmanagerClient, connectShadow, type Replica } from '@tocsin/notifier/shadow';
import { openClient, toTarget } from '../client/call-api';
import { type Console, requireOk, UsageError } from '../command-line/command';
import type { Flag } from '../command-line/flag';
import { type FlagValues, parseFlags } from '../command-line/parse-flags';
import { readNotifierOptions } from '../options/notifier-options';
import { openPlatform, toPlatformServer } from '../servers/platform';
import { serve } from '../servers/serve';
import { claimShadowDirectory } from '../servers/shadow-directory';

/** The flags of `tocsin notifier`, and those among them that `tocsin shadow` has too. */
interface NotifierFlags {
  readonly all: readonly Flag[];
  readonly passed: readonly Flag[];
}

/**
 * Runs `tocsin shadow`: a notifier that follows an Alertmanager and sends nothing. Throws a `UsageError` if a flag is
 * invalid.
 */
export async function runShadow(flags: FlagValues, console: Console, known: NotifierFlags): Promise<number> {
  const replicas = readReplicas(flags);
  const intervalMs = flags.durationMs('interval');
  if (intervalMs <= 0) throw new UsageError('--interval must be positive');
  const notifierFlags = toNotifierFlags(flags, known);
  const options = readNotifierOptions(notifierFlags, console);
  const client = new AlertmanagerClient(replicas, await openClient(flags.text('http.config.file')), machineClock);
  return serve(async (onStarted) => {
    // Connect before anything is logged or created, so that a wrong URL leaves only its error.
    const toOverrides = await connectShadow(client, { intervalMs, hasConfigFile: flags.text('config.file') !== '' });
    const { startNotifier } = await import('@tocsin/notifier/main');
    claimShadowDirectory(notifierFlags.text('storage.path'));
    const platform = await openPlatform(notifierFlags, machineClock, 'shadow');
    onStarted(toPlatformServer(platform));
    const notifier = await startNotifier({ ...platform, ...options, ...toOverrides(options, platform.log) });
    onStarted(notifier);
    const urls = replicas.map(({ url }) => url).join(', ');
    console.out(`Following Alertmanager at ${urls}. Nothing is sent. Web UI: ${notifier.url}\n`);
  }, console);
}

function readReplicas(flags: FlagValues): Replica[] {
  const texts = flags.texts('alertmanager.url').filter((text) => text !== '');
  if (texts.length === 0) throw new UsageError('--alertmanager.url is required, such as http://localhost:9093');
  const httpConfigFile = flags.text('http.config.file');
  // A URL that is given twice must not count twice.
  const replicasByUrl = new Map<string, Replica>();
  for (const text of texts) {
    const target = toTarget(text, '', httpConfigFile);
    const url = target.url.origin + target.url.pathname.replace(/\/$/, '');
    replicasByUrl.set(url, { url, headers: target.headers });
  }
  return [...replicasByUrl.values()];
}

/**
 * Returns the flags of the shadow's notifier. They ignore the environment, which could otherwise add a real cluster's
 * Redis, an on-call file, or an evaluator.
 */
function toNotifierFlags(flags: FlagValues, { all, passed }: NotifierFlags): FlagValues {
  const given = passed.filter(({ name }) => flags.text(name) !== '').map(({ name }) => `--${name}=${flags.text(name)}`);
  const directory = join(flags.text('storage.path'), 'shadow');
  const parsed = parseFlags(all, [...given, `--storage.path=${directory}`, '--timeline.retention=14d'], {});
  return requireOk(parsed).flags;
}
