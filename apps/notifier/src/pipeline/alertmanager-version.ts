/** The Alertmanager version that this notifier is compatible with. */
const ALERTMANAGER = '0.35.1';

/** The version for API and metrics. Clients decide by it how to use the API: karma requires at least 0.22, and
 *  amtool warns if the first two numbers differ from its own. */
export function alertmanagerVersion(ownVersion: string): string {
  return `${ALERTMANAGER}+tocsin.${ownVersion}`;
}
