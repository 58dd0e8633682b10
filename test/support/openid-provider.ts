import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';

export const CLIENT_SECRET = 'a-client-secret-that-is-long-enough';

/** The claims of each account, by the name that is typed into the login form. */
const ACCOUNTS: Readonly<Record<string, object>> = {
  alice: {
    email: 'alice@example.com',
    email_verified: true,
    groups: ['web', ...Array.from({ length: 150 }, (_, at) => `a-group-of-another-department-${at}`)],
  },
  sam: { email: 'sam@example.com', email_verified: true, groups: ['sre'] },
  mallory: { email: 'sam@example.com', email_verified: false, groups: ['sre'] },
};

/** A real OpenID provider with the client `tocsin`. It has the email address and the groups only at `userinfo`. */
export class OpenIdProvider {
  private constructor(
    readonly url: string,
    private readonly server: Server,
  ) {}

  static async start(callbackUrls: readonly string[]): Promise<OpenIdProvider> {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const provider = new Provider(url, {
      clients: [{ client_id: 'tocsin', client_secret: CLIENT_SECRET, redirect_uris: [...callbackUrls] }],
      claims: { email: ['email', 'email_verified'], profile: ['name'], groups: ['groups'] },
      findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
      features: { devInteractions: { enabled: false } },
      jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
      cookies: { keys: ['test'] },
      pkce: { required: () => true },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    });
    const handle = provider.callback();
    server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      void (request.url?.startsWith('/interaction/')
        ? interact(provider, request, response)
        : handle(request, response));
    });
    return new OpenIdProvider(url, server);
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** Shows a form that asks only for the account, and grants every scope. */
async function interact(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const accountId = new URL(request.url ?? '', provider.issuer).searchParams.get('account');
  if (accountId === null) {
    response.setHeader('Content-Type', 'text/html');
    response.end('<form><input name="account" aria-label="Account"><button>Sign in</button></form>');
    return;
  }
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: 'tocsin' });
  grant.addOIDCScope(String(params['scope']));
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}
