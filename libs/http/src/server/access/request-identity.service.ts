import type { IncomingMessage } from 'node:http';
import { parseUserName } from '../basic-auth';
import { type Identity, UNRESTRICTED } from './identity';

const identitiesByRequest = new WeakMap<IncomingMessage, Identity>();

/** Notes who sent a request. The server calls it before it routes the request. */
export function setIdentity(request: IncomingMessage, identity: Identity): void {
  identitiesByRequest.set(request, identity);
}

/**
 * Returns who sent a request. With an access file, the server notes an identity for every request from the network, so
 * only calls within the process are unrestricted.
 */
export function getIdentity(request: IncomingMessage): Identity {
  return (
    identitiesByRequest.get(request) ?? { ...UNRESTRICTED, claimedUser: parseUserName(request.headers.authorization) }
  );
}
