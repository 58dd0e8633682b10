import { type ActiveConfig } from '../pipeline/active-config';

/** Returns what the other notifiers need to know about this one. */
export function instanceDetails({ config }: ActiveConfig): Readonly<Record<string, string>> {
  return { config: String(config.hash), routes: config.routes.partition };
}
