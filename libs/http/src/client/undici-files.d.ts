// Undici has types only for its index.
/* eslint-disable @typescript-eslint/consistent-type-imports -- an import would turn this file into a module. */
declare module 'undici/lib/api/index.js' {
  export const connect: unknown;
}
declare module 'undici/lib/core/connect.js' {
  const { buildConnector }: typeof import('undici');
  export default buildConnector;
}
declare module 'undici/lib/core/socks5-client.js' {
  /** Asks a SOCKS5 proxy for a connection. Emits `authenticated`, `connected`, `close`, and `error` with an `Error`. */
  export class Socks5Client {
    constructor(socket: import('node:net').Socket, user: { readonly username: string; readonly password: string });
    handshake(): void;
    connect(host: string, port: number): void;
    on(event: 'error', listener: (error: Error) => void): this;
    once(event: 'authenticated' | 'connected' | 'close', listener: () => void): this;
  }
}
declare module 'undici/lib/core/symbols.js' {
  const symbols: { readonly kParser: symbol; readonly kRunning: symbol };
  export default symbols;
}
declare module 'undici/lib/core/errors.js' {
  const errors: { HeadersOverflowError: new () => Error };
  export default errors;
}
declare module 'undici/lib/dispatcher/dispatcher.js' {
  const { Dispatcher }: typeof import('undici');
  export default Dispatcher;
}
declare module 'undici/lib/dispatcher/pool.js' {
  const { Pool }: typeof import('undici');
  export default Pool;
}
declare module 'undici/lib/dispatcher/proxy-agent.js' {
  const { ProxyAgent }: typeof import('undici');
  export default ProxyAgent;
}
