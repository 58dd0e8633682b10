/** Returns the port of a listening server's address. */
export function getPort(address: string | { port: number } | null): number {
  if (address === null || typeof address === 'string') throw new Error('the server does not listen on a port');
  return address.port;
}
