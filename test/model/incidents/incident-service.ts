// A model of PagerDuty, Opsgenie, and VictorOps. It reads only the requests, and shares no code with the notifier.

export const SERVICES = ['pagerduty', 'opsgenie', 'victorops'] as const;
export type ServiceKind = (typeof SERVICES)[number];

/** The ways in which a request can fail. In the last three, the service has carried it out. */
export const FAILURES = [
  'is unavailable',
  'rejects requests',
  'rejects half of the requests',
  'loses responses',
  'has a gateway that times out',
  'responds after the notifiers have crashed',
] as const;
export type Behavior = (typeof FAILURES)[number];

export type IncidentState = 'triggered' | 'acknowledged' | 'resolved';

type Command = 'trigger' | 'acknowledge' | 'unacknowledge' | 'resolve' | 'note';

/** The state that follows each command. A trigger changes nothing while an incident is acknowledged. */
const TRANSITIONS: Record<IncidentState, Partial<Record<Command, IncidentState>>> = {
  resolved: { trigger: 'triggered' },
  triggered: { acknowledge: 'acknowledged', resolve: 'resolved' },
  acknowledged: { unacknowledge: 'triggered', resolve: 'resolved' },
};

/** The commands by PagerDuty's `event_action`, the end of Opsgenie's path, and VictorOps's `message_type`. */
const COMMANDS: Record<ServiceKind, Record<string, Command>> = {
  pagerduty: { trigger: 'trigger', acknowledge: 'acknowledge', resolve: 'resolve' },
  opsgenie: {
    alerts: 'trigger',
    acknowledge: 'acknowledge',
    unacknowledge: 'unacknowledge',
    close: 'resolve',
    notes: 'note',
  },
  victorops: { CRITICAL: 'trigger', ACKNOWLEDGEMENT: 'acknowledge', RECOVERY: 'resolve', INFO: 'note' },
};

/** A request that the service has carried out, with the incident's state after it. */
interface Request {
  readonly atMs: number;
  readonly command: Command;
  readonly state: IncidentState;
  readonly wakesTeam: boolean;
}

/** The incident of one alert group in one team's service. */
export class IncidentService {
  readonly requests: Request[] = [];

  constructor(
    private readonly kind: ServiceKind,
    readonly team: string,
  ) {}

  /** Carries out a request. Throws if the service wouldn't understand it. */
  receive(url: string, body: string, atMs: number): void {
    const fields = JSON.parse(body) as { event_action?: string; message_type?: string };
    const word = fields.event_action ?? fields.message_type ?? new URL(url).pathname.split('/').at(-1)!;
    const command = COMMANDS[this.kind][word];
    if (command === undefined) throw new Error(`${this.kind} doesn't know "${word}"`);
    const before = this.getState(atMs);
    const state = TRANSITIONS[before][command] ?? before;
    this.requests.push({ atMs, command, state, wakesTeam: state === 'triggered' && before !== 'triggered' });
  }

  getState(atMs: number): IncidentState {
    return this.requests.findLast((request) => request.atMs <= atMs)?.state ?? 'resolved';
  }
}
