import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Clock, resultWithin } from '@tocsin/common/time/clock';
import { ServerUrls } from '../../addresses/server-urls';
import { buildTwiml, KEY_PROMPT, KEYS, toSpeech } from '../../receivers/integrations/twilio/twiml';
import { toActionUrl } from './action-links';
import { formatSpokenReply } from './confirmation-screen';
import { LinkedActionsService } from './linked-actions.service';
import { LinkedReassignmentService } from './linked-reassignment.service';

const MAX_SPOKEN_LENGTH = 1_000;

/** Twilio waits 15 seconds for the reply to a key, and then hangs up. Storage that doesn't respond can take longer. */
const KEY_TIMEOUT_MS = 10_000;

const KEY_FAILED = 'Tocsin has no data at the moment. The problem may go on, and your key may have had no effect.';

/** Acknowledges or reassigns the alerts of a phone call when the person presses a key. */
@Injectable()
export class PhoneKeysService {
  constructor(
    private readonly actions: LinkedActionsService,
    private readonly reassignment: LinkedReassignmentService,
    private readonly urls: ServerUrls,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /** Handles a key that was pressed during a phone call. Returns the TwiML that speaks the result. */
  async press(token: string, key: string | null): Promise<string> {
    const keyUrl = `${toActionUrl(this.urls.external, token)}?do=key`;
    if (key !== KEYS.acknowledge && key !== KEYS.reassign) {
      return buildTwiml({ speech: `Nothing was changed. ${KEY_PROMPT}`, times: 3, keyUrl });
    }
    const acting = key === KEYS.acknowledge ? this.actions.act(token) : this.reassignment.reassign(token);
    const caught = acting.catch((error: unknown) => {
      this.log.warn('Cannot handle the key of a phone call; the call offers the keys again', { err: error });
      return null;
    });
    const state = await resultWithin(this.clock, KEY_TIMEOUT_MS, caught);
    // After an error status, Twilio would hang up without telling the person what happened.
    if (state === null || state.kind === 'unavailable') {
      return buildTwiml({ speech: `${KEY_FAILED} ${KEY_PROMPT}`, times: 3, keyUrl });
    }
    const speech = toSpeech(formatSpokenReply(state, this.clock.nowMs()), MAX_SPOKEN_LENGTH);
    if (state.kind !== 'not reassigned') return buildTwiml({ speech, times: 1, keyUrl: null });
    return buildTwiml({ speech: `${speech} Press ${KEYS.acknowledge} to acknowledge.`, times: 1, keyUrl });
  }
}
