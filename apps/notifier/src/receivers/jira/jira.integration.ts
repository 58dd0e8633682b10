import { encodeJson } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome, RETRY_429 } from '../sending/http-outcome';
import { JSON_HEADERS } from '../sending/json.sender';
import { type HttpAttempt, rejected, type Sender } from '../sending/sender';
import { type JiraFields, jiraIssue, withoutFields } from './jira-issue';
import { fieldErrors, foundIssue, type FoundIssue, nextTransition, transitionId } from './jira-response';
import { jiraUrl, searchRequest, searchUrl } from './jira-search';
import type { JiraConfig } from './jira.schema';

/** Lists of transitions contain many other data. */
const MAX_RESPONSE_BYTES = 1024 * 1024;

const DELIVERED: DeliveryOutcome = { kind: 'delivered' };

interface JiraRequest {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly url: string;
  readonly body?: object;
  readonly isReadOnly?: boolean;
  /** Begin of the error message. */
  readonly errorPrefix: string;
}

type JiraResponse =
  | { readonly ok: true; readonly body: string }
  | { readonly ok: false; readonly outcome: DeliveryOutcome; readonly fieldErrors: ReadonlyMap<string, string> };

/** Creates, updates and closes an issue for each group. */
export class JiraSender implements Sender<HttpAttempt> {
  constructor(private readonly config: JiraConfig) {}

  async send(attempt: HttpAttempt): Promise<DeliveryOutcome> {
    const rendered = attempt.render((rendering) => jiraIssue(this.config, rendering));
    if (!rendered.ok) return rejected(rendered.error);
    const { project, created, updated, comment } = rendered.message;
    const search = await this.search(attempt, project);
    if (!search.ok) return search.outcome;
    const { issue } = search;
    if (issue === null) {
      // No issue is created for resolved alerts.
      if (attempt.facts.status === 'resolved') return DELIVERED;
      return this.save(attempt, 'POST', 'issue', created);
    }
    if (attempt.facts.state === 'unknown') {
      // The issue stays open, and keeps the description of the problem.
      const response = await this.request(attempt, this.write('POST', `issue/${issue.key}/comment`, comment));
      return response.ok ? DELIVERED : response.outcome;
    }
    const saved = await this.save(attempt, 'PUT', `issue/${issue.key}`, updated);
    if (saved.kind !== 'delivered') return saved;
    const outcome = await this.transition(attempt, issue);
    return outcome.kind === 'delivered' ? { ...outcome, ...saved } : outcome;
  }

  /** Jira rejects an issue because of a single field. Then it is sent without that. */
  private async save(
    attempt: HttpAttempt,
    method: 'POST' | 'PUT',
    path: string,
    issue: JiraFields,
  ): Promise<DeliveryOutcome> {
    const response = await this.request(attempt, this.write(method, path, issue));
    if (response.ok) return DELIVERED;
    const errors = response.fieldErrors;
    const rest = withoutFields(issue, [...errors.keys()], attempt.facts);
    if (rest === null) return response.outcome;
    const second = await this.request(attempt, this.write(method, path, rest));
    if (!second.ok) return second.outcome;
    return {
      kind: 'delivered',
      degraded: `the issue lacks fields that Jira rejected: ${[...errors].map((pair) => pair.join(': ')).join('; ')}`,
    };
  }

  private async search(
    attempt: HttpAttempt,
    project: string,
  ): Promise<{ ok: true; issue: FoundIssue | null } | { ok: false; outcome: DeliveryOutcome }> {
    const response = await this.request(attempt, {
      method: 'POST',
      url: searchUrl(this.config),
      body: searchRequest(this.config, attempt.facts, project),
      isReadOnly: true,
      errorPrefix: 'failed to look up existing issues',
    });
    if (!response.ok) return response;
    const issue = foundIssue(response.body);
    if (issue !== undefined) return { ok: true, issue };
    const message = 'failed to look up existing issues: no JSON in the response from Jira';
    return { ok: false, outcome: { kind: 'retryable', reason: 'other', message } };
  }

  private async transition(attempt: HttpAttempt, issue: FoundIssue): Promise<DeliveryOutcome> {
    const name = nextTransition(this.config, issue, attempt.facts.status === 'firing');
    if (name === '') return DELIVERED;
    const path = `issue/${issue.key}/transitions`;
    const url = jiraUrl(this.config, path);
    const offered = await this.request(attempt, {
      method: 'GET',
      url,
      isReadOnly: true,
      errorPrefix: 'failed to list transitions',
    });
    if (!offered.ok) return offered.outcome;
    const id = transitionId(offered.body, name);
    if (id === undefined) return rejected(`can't find transition ${name} for issue ${issue.key}`);
    const response = await this.request(attempt, this.write('POST', path, { transition: { id } }));
    return response.ok ? DELIVERED : response.outcome;
  }

  private write(method: 'POST' | 'PUT', path: string, body: object): JiraRequest {
    return { method, url: jiraUrl(this.config, path), body, errorPrefix: `failed to ${method} request to "${path}"` };
  }

  private async request(
    attempt: HttpAttempt,
    { method, url, body, isReadOnly, errorPrefix }: JiraRequest,
  ): Promise<JiraResponse> {
    const result = await attempt.request(method, url, {
      // Transitions are found by name, so the language must not depend on the user.
      headers: { ...JSON_HEADERS, 'accept-language': 'en' },
      ...(body && { body: encodeJson(body) }),
      ...(isReadOnly && { isReadOnly }),
      maxBodyBytes: MAX_RESPONSE_BYTES,
    });
    const outcome = httpOutcome(result, attempt.nowMs(), RETRY_429);
    if (outcome.kind !== 'delivered')
      return {
        ok: false,
        outcome: { ...outcome, message: `${errorPrefix}: ${outcome.message}` },
        fieldErrors: fieldErrors(result.kind === 'response' && result.status === 400 ? result.body : ''),
      };
    return { ok: true, body: result.kind === 'response' ? result.body : '' };
  }
}
