import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { TlsConnect } from '@tocsin/http/client/tls-options.client';
import type { SmtpCredentials, SmtpServer } from './smtp-auth';
import { type Reach, SmtpSession } from './smtp-session.client';

/** How long an idle connection is kept, ms. Servers close idle connections after a few minutes. */
const IDLE_MS = 30_000;
const MAX_IDLE = 4;
/** Many servers limit the number of mails on a connection. */
const MAX_MAILS = 100;

/** Connections are reused only with the same TLS options and credentials. */
interface ConnectionOptions {
  readonly tls: TlsConnect;
  readonly credentials: string;
}

interface Idle {
  readonly session: SmtpSession;
  readonly timer: Timer;
}

/** A pool of connections to one server. */
export class SmtpSessions {
  private readonly idle: Idle[] = [];
  private readonly openedWith = new WeakMap<SmtpSession, ConnectionOptions>();
  private current: ConnectionOptions | null = null;
  private isClosed = false;

  constructor(
    private readonly server: SmtpServer,
    private readonly clock: Clock,
    private readonly reach: Reach = {},
  ) {}

  /** Returns an open connection. Rejects like `SmtpSession.open`. */
  async acquire(tls: TlsConnect, credentials: SmtpCredentials, signal: AbortSignal): Promise<SmtpSession> {
    const options = this.optionsFor(tls, JSON.stringify(credentials));
    for (let kept = this.idle.pop(); kept !== undefined; kept = this.idle.pop()) {
      kept.timer.cancel();
      if (kept.session.isOpen && (await kept.session.isAlive(signal))) return kept.session;
    }
    const session = await SmtpSession.open(this.server, tls, credentials, signal, this.reach);
    this.openedWith.set(session, options);
    return session;
  }

  release(session: SmtpSession): void {
    if (!session.isOpen) return;
    const isReusable = !this.isClosed && this.openedWith.get(session) === this.current && this.idle.length < MAX_IDLE;
    if (!isReusable || session.mails >= MAX_MAILS) {
      session.close();
      return;
    }
    const timer = this.clock.setTimer(IDLE_MS, () => {
      this.idle.splice(
        this.idle.findIndex((kept) => kept.session === session),
        1,
      );
      session.close();
    });
    this.idle.push({ session, timer });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.closeIdle();
  }

  private optionsFor(tls: TlsConnect, credentials: string): ConnectionOptions {
    if (this.current?.tls === tls && this.current.credentials === credentials) return this.current;
    this.closeIdle();
    return (this.current = { tls, credentials });
  }

  private closeIdle(): void {
    for (const { session, timer } of this.idle.splice(0)) {
      timer.cancel();
      session.close();
    }
  }
}
