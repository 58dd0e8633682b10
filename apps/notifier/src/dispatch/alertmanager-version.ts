/** The Alertmanager version that this notifier is compatible with. */
const ALERTMANAGER = '0.35.1';

/**
 * Returns the version that the API and metrics report, such as `0.35.1+tocsin.0.5.0`. Clients check it: karma requires
 * at least 0.22, and amtool warns if the major or minor version differs from its own.
 */
export function toAlertmanagerVersion(ownVersion: string): string {
  return `${ALERTMANAGER}+tocsin.${ownVersion}`;
}
