import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import { alertsPathBelow } from './discovery/discovered-endpoints';
import { ADDRESS } from './discovery/target-group';
import type { AlertmanagerConfig } from './prometheus-config';

/** The configuration of a single Alertmanager by its base URL, which may contain user and password. */
export function alertmanagerAt(address: string, http: HttpConfig = DEFAULT_HTTP_CONFIG): AlertmanagerConfig {
  const { protocol, username, password, host, pathname } = new URL(address);
  const user = username === '' ? '' : `${username}${password === '' ? '' : `:${password}`}@`;
  return {
    discoveries: [{ kind: 'static', groups: [{ targets: [{ [ADDRESS]: user + host }], labels: {} }] }],
    scheme: protocol === 'https:' ? 'https' : 'http',
    alertsPath: alertsPathBelow(pathname),
    timeoutMs: 10_000,
    http,
    relabelConfigs: [],
    alertRelabelConfigs: [],
  };
}
