import { type ActiveConfig } from '../pipeline/active-config';

/** Returns the hashes of the configuration and the routes, which this notifier advertises to the others. */
export function getInstanceDetails({ config }: ActiveConfig): Readonly<Record<string, string>> {
  return { config: String(config.hash), routes: config.routes.partition };
}
