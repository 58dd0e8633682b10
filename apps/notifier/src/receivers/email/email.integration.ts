import { hostname } from 'node:os';
import type { Clock } from '@tocsin/common/time/clock';
import type { Secret } from '@tocsin/config/secret';
import { EgressRefused } from '@tocsin/http/client/egress.client';
import { redact } from '@tocsin/http/client/redact';
import { type TlsConnect, TlsOptions } from '@tocsin/http/client/tls-options.client';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { readSetting } from '../sending/secret-file.loader';
import { abortedOutcome, type Attempt, rejected, type Sender } from '../sending/sender';
import { emailMessage, type Mail } from './email-message';
import type { EmailConfig } from './email.schema';
import { RejectedRecipients } from './rejected-recipients';
import { type Credential, secretsOf, type SmtpCredentials, smtpReason } from './smtp-auth';
import { smtpServer } from './smtp-server';
import { SmtpFailure } from './smtp-session.client';
import { SmtpSessions } from './smtp-sessions.client';
import type { Reach } from './smtp-socket.client';

/** Sends mails by SMTP. */
export class EmailSender implements Sender<Attempt> {
  private readonly sessions: SmtpSessions;
  private readonly recipients = new RejectedRecipients();
  private tls: TlsOptions | null = null;

  constructor(
    private readonly config: EmailConfig,
    private readonly context: Reach & { readonly clock: Clock },
  ) {
    this.sessions = new SmtpSessions(smtpServer(config), context.clock, context);
  }

  async send(attempt: Attempt): Promise<DeliveryOutcome> {
    const { signal, facts } = attempt;
    const origin = { nowMs: this.context.clock.nowMs(), hostname: hostname() || 'localhost.localdomain' };
    const rendered = attempt.render((rendering) => emailMessage(this.config, rendering, origin));
    if (!rendered.ok) return rejected(rendered.error);
    const mail = rendered.message;
    if (!mail.ok) return rejected(mail.error);
    const credentials = await this.credentials();
    const tls = this.currentTls();
    if (!tls.ok) return { kind: 'retryable', reason: 'other', message: `parse TLS configuration: ${tls.error}` };
    const progress = { isSending: false };
    try {
      const to = this.recipients.remaining(facts, mail.to, origin.nowMs);
      await this.deliver({ ...mail, to }, attempt, tls.options, credentials, () => (progress.isSending = true));
      return { kind: 'delivered' };
    } catch (error) {
      if (signal.aborted) return abortedOutcome(signal, progress.isSending);
      if (error instanceof EgressRefused) return rejected(error.message);
      const failure = error instanceof SmtpFailure ? error : new SmtpFailure(String(error), 0);
      // Without a reply, the server may have accepted the mail.
      const mayBeDelivered = progress.isSending && failure.replyCode === 0;
      const message = redact(failure.message, secretsOf(credentials));
      const reason = smtpReason(failure.replyCode);
      return {
        kind: 'retryable',
        reason,
        message,
        ...(mayBeDelivered && { mayBeDelivered: mayBeDelivered }),
      };
    }
  }

  close(): Promise<void> {
    return this.sessions.close();
  }

  private async deliver(
    mail: Mail,
    { signal, facts }: Attempt,
    tls: TlsConnect,
    credentials: SmtpCredentials,
    onSending: () => void,
  ): Promise<void> {
    const session = await this.sessions.acquire(tls, credentials, signal);
    try {
      const result = await session.send(mail, mail.to, signal, onSending);
      if (result.failure === null) {
        this.recipients.forget(facts);
        return;
      }
      this.recipients.remember(facts, result.addresses, this.context.clock.nowMs());
      throw result.failure;
    } finally {
      this.sessions.release(session);
    }
  }

  private async credentials(): Promise<SmtpCredentials> {
    const { authUsername: username, authIdentity: identity } = this.config;
    const { authPassword, authPasswordFile, authSecret, authSecretFile } = this.config;
    const [password, secret] = await Promise.all([
      credential(authPassword, authPasswordFile, 'auth_password_file', 'trim'),
      credential(authSecret, authSecretFile, 'auth_secret_file', 'keep'),
    ]);
    return { username, identity, password, secret };
  }

  /** Read for each mail, so that a missing file does not prevent the start. */
  private currentTls(): { ok: true; options: TlsConnect } | { ok: false; error: string } {
    try {
      this.tls ??= new TlsOptions(this.config.tls);
      return { ok: true, options: this.tls.current() };
    } catch (error) {
      return { ok: false, error: (error as Error).message };
    }
  }
}

async function credential(value: Secret, file: string, name: string, trim: 'trim' | 'keep'): Promise<Credential> {
  const setting = await readSetting(value, file, name, trim);
  if (setting.ok) return setting;
  return { ok: false, error: 'message' in setting.outcome ? setting.outcome.message : name };
}
