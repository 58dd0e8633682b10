import { once } from 'node:events';
import { type AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import PostalMime, { type Email } from 'postal-mime';
import { SMTPServer, type SMTPServerOptions, type SMTPServerSession } from 'smtp-server';

export interface ReceivedMail {
  readonly from: string;
  readonly to: readonly string[];
  /** The message as it was transmitted. */
  readonly text: string;
  /** The message as a mail program reads it. */
  readonly parsed: Email;
  /** The host name in the greeting of the client. */
  readonly hello: string;
  /** Whether the connection used TLS. */
  readonly secure: boolean;
  readonly user: string;
}

/** An SMTP server on 127.0.0.1 that stores received emails. */
export class SmtpPeer {
  readonly mails: ReceivedMail[] = [];
  /** Number of connections so far. */
  connections = 0;
  private readonly server: SMTPServer;

  private constructor(options: SMTPServerOptions) {
    this.server = new SMTPServer({
      authOptional: true,
      allowInsecureAuth: true,
      closeTimeout: 10,
      // Without this, the greeting would wait for a DNS response.
      disableReverseLookup: true,
      onConnect: (_, done) => {
        this.connections++;
        done();
      },
      onData: (stream, session, done) => {
        readText(stream)
          .then((text) => this.store(text, session))
          .then(() => done(), done);
      },
      ...options,
    });
    // Connection errors of clients must not fail a test.
    this.server.on('error', () => {});
  }

  /** Starts a server on a free port. It offers STARTTLS only if `options` has a key. */
  static async start(options: SMTPServerOptions = {}): Promise<SmtpPeer> {
    const hasTls = options.key !== undefined;
    const peer = new SmtpPeer({ ...(!hasTls && { disabledCommands: ['STARTTLS'] }), ...options });
    const listening = peer.server.listen(0, '127.0.0.1');
    await once(listening, 'listening');
    return peer;
  }

  private async store(text: string, session: SMTPServerSession): Promise<void> {
    const { mailFrom, rcptTo } = session.envelope;
    this.mails.push({
      from: mailFrom ? mailFrom.address : '',
      to: rcptTo.map(({ address }) => address),
      text,
      parsed: await PostalMime.parse(text),
      hello: String(session.hostNameAppearsAs),
      secure: session.secure,
      user: String(session.user ?? ''),
    });
  }

  get port(): number {
    return (this.server.server.address() as AddressInfo).port;
  }

  /** The only received email. Throws unless there is exactly one. */
  get only(): ReceivedMail {
    const [mail] = this.mails;
    if (mail === undefined || this.mails.length > 1) throw new Error(`${this.mails.length} emails`);
    return mail;
  }

  /** Number of open connections. */
  get open(): number {
    return this.server.connections.size;
  }

  async stop(): Promise<void> {
    await new Promise<void>((resolve) => this.server.close(resolve));
  }
}
