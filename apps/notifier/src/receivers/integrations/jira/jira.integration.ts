import { encodeJson } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../../delivery';
import { toDeliveryOutcome, LONG_RESPONSE_BYTES, RETRY_429 } from '../../sending/http-outcome';
import { JSON_HEADERS } from '../../sending/http.sender';
import { DELIVERED, type HttpAttempt, NotSent, type ReceiverRequest, rejected, retryable } from '../../sending/sender';
import {
  fieldErrors,
  parseFoundIssue,
  type FoundIssue,
  type JiraFields,
  buildJiraIssue,
  jiraUrl,
  nextTransition,
  searchRequest,
  searchUrl,
  findTransitionId,
  withoutFields,
} from './jira-issue';
import type { JiraConfig } from './jira.schema';

/** Creates, updates and closes an issue for each group. */
export async function send(config: JiraConfig, attempt: HttpAttempt): Promise<DeliveryOutcome> {
  const { project, created, updated, comment } = attempt.render((rendering) => buildJiraIssue(config, rendering));
  const { status, state } = attempt.facts;
  const jira = new Jira(config, attempt);
  const issue = await jira.search(project);
  // No issue is created for resolved alerts.
  if (issue === null) return status === 'resolved' ? DELIVERED : jira.save('POST', 'issue', created);
  if (state === 'unknown') {
    // The alerts timed out with no data, so the problem may persist. Add a comment, but leave the issue open and keep
    // its description.
    await jira.write('POST', `issue/${issue.key}/comment`, comment);
    return DELIVERED;
  }
  const saved = await jira.save('PUT', `issue/${issue.key}`, updated);
  const transition = nextTransition(config, issue, status === 'firing');
  if (transition !== '') await jira.applyTransition(issue, transition);
  return saved;
}

class RequestFailed extends NotSent {
  /** The errors of the fields that Jira rejected, by name. */
  fieldErrors: ReadonlyMap<string, string> = new Map();
}

/** The Jira API client for one delivery attempt. Its methods throw `NotSent` if a request fails. */
class Jira {
  constructor(
    private readonly config: JiraConfig,
    private readonly attempt: HttpAttempt,
  ) {}

  async search(project: string): Promise<FoundIssue | null> {
    const failed = 'failed to look up existing issues';
    const body = encodeJson(searchRequest(this.config, this.attempt.facts, project));
    const issue = parseFoundIssue(
      await this.request('POST', searchUrl(this.config), { body, isReadOnly: true }, failed),
    );
    if (issue === undefined) throw new NotSent(retryable(`${failed}: no JSON in the response from Jira`));
    return issue;
  }

  /** Saves the issue. If Jira rejects only its priority or labels, saves it without them. */
  async save(method: 'POST' | 'PUT', path: string, issue: JiraFields): Promise<DeliveryOutcome> {
    try {
      await this.write(method, path, issue);
      return DELIVERED;
    } catch (error) {
      if (!(error instanceof RequestFailed)) throw error;
      const rest = withoutFields(issue, [...error.fieldErrors.keys()], this.attempt.facts);
      if (rest === null) throw error;
      await this.write(method, path, rest);
      const errors = [...error.fieldErrors].map((pair) => pair.join(': ')).join('; ');
      return { kind: 'delivered', fallbackReason: `the issue lacks fields that Jira rejected: ${errors}` };
    }
  }

  async applyTransition({ key }: FoundIssue, name: string): Promise<void> {
    const path = `issue/${key}/transitions`;
    const url = jiraUrl(this.config, path);
    const id = findTransitionId(
      await this.request('GET', url, { isReadOnly: true }, 'failed to list transitions'),
      name,
    );
    if (id === undefined) throw new NotSent(rejected(`can't find transition ${name} for issue ${key}`));
    await this.write('POST', path, { transition: { id } });
  }

  write(method: 'POST' | 'PUT', path: string, body: object): Promise<string> {
    const failed = `failed to ${method} request to "${path}"`;
    return this.request(method, jiraUrl(this.config, path), { body: encodeJson(body) }, failed);
  }

  /** Sends a request and returns the response body. `failed` is the prefix of the error message. */
  private async request(method: string, url: string, options: ReceiverRequest, failed: string): Promise<string> {
    // Tocsin looks up transitions by name, so ask for English names instead of those in the Jira user's language.
    const headers = { ...JSON_HEADERS, 'accept-language': 'en' };
    const result = await this.attempt.request(method, url, { ...options, headers, maxBodyBytes: LONG_RESPONSE_BYTES });
    const outcome = toDeliveryOutcome(result, this.attempt.nowMs(), RETRY_429);
    if (outcome.kind === 'delivered') return result.kind === 'response' ? result.body : '';
    const error = new RequestFailed({ ...outcome, message: `${failed}: ${outcome.message}` });
    if (result.kind === 'response' && result.status === 400) error.fieldErrors = fieldErrors(result.body);
    throw error;
  }
}
