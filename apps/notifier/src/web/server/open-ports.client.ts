import { formatHostPort, type ListenAddress } from '@tocsin/http/server/listen-address';
import { type Listener, listenOn } from '@tocsin/http/server/listener';
import type { ServerUrls } from '../../addresses/server-urls';

/** The ports of the HTTP server. Connections wait until `main.ts` serves them. */
export abstract class OpenPorts {
  abstract readonly listeners: readonly Listener[];
  /** `host:port` of the first listener. */
  abstract readonly address: string;
}

/** Opens the ports, and tells `urls` the actual number of the first one. Throws if a port can't be opened. */
export async function openPorts(
  addresses: readonly ListenAddress[],
  isSecure: boolean,
  urls: ServerUrls,
): Promise<OpenPorts> {
  const listeners = await listenOn(addresses);
  const { host, port } = listeners[0]?.bound ?? { host: '', port: 0 };
  urls.setListener(port, isSecure);
  return { listeners, address: formatHostPort(host, port) };
}
