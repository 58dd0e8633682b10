import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it } from 'vitest';
import { aNotifiedAlert } from '../../integration.contract';
import { configOf, rendered } from '../../testing/built-integration';
import { jiraUrl, searchRequest, searchUrl } from './jira-issue';

const entry = { api_url: 'https://jira.test/rest/api/2', project: 'OPS', issue_type: 'Bug' };
const LABEL = 'ALERT{17c4e445d234645c9e547ff6d32a864af0ebdadcd1902771c24c8d366637ff41}';
const END = `project="OPS" and labels="${LABEL}" order by status ASC,resolutiondate DESC`;

describe('searchRequest', () => {
  const resolved = { alerts: [aNotifiedAlert({ endsAtMs: 1 })] };
  const reopens = { reopen_transition: 'Reopen', reopen_duration: '90m' };

  it.each([
    ['open issues', {}, {}, `statusCategory != Done and ${END}`],
    ['open issues for a resolved group', reopens, resolved, `statusCategory != Done and ${END}`],
    ['issues that can be reopened', reopens, {}, `(resolutiondate is EMPTY OR resolutiondate >= -90m) and ${END}`],
    [
      'open issues without a transition to reopen them',
      { reopen_duration: '1h' },
      {},
      `statusCategory != Done and ${END}`,
    ],
    [
      'open issues if reopen_duration is shorter than a minute',
      { reopen_transition: 'R', reopen_duration: '59s' },
      {},
      `statusCategory != Done and ${END}`,
    ],
    [
      'issues without the `wont_fix` resolution',
      { wont_fix_resolution: `Won't "Do"` },
      {},
      `(resolution is EMPTY or resolution != "Won't \\"Do\\"") and statusCategory != Done and ${END}`,
    ],
  ])('searches for %s', (_, own, notification, jql) => {
    const config = configOf('jira', { ...entry, ...own });
    const message = rendered(({ facts }) => searchRequest(config, facts, 'OPS'), notification);
    expect(message).toEqual({ fields: ['status'], jql, maxResults: 2 });
  });

  it('has sorted members, as in Go', () => {
    const message = rendered(({ facts }) => searchRequest(configOf('jira', entry), facts, 'OPS'));
    expect(encodeJson(message)).toMatch(/^\{"fields":\["status"\],"jql":"statusCategory.*","maxResults":2\}\n$/);
  });
});

describe('searchUrl', () => {
  it.each([
    ['https://jira.test/rest/api/2', 'auto', 'https://jira.test/rest/api/2/search'],
    ['https://jira.test/rest/api/2/', 'datacenter', 'https://jira.test/rest/api/2/search'],
    ['https://x.atlassian.net/rest/api/2', 'auto', 'https://x.atlassian.net/rest/api/3/search/jql'],
    ['https://x.atlassian.net/rest/api/3/', 'auto', 'https://x.atlassian.net/rest/api/3/search/jql'],
    ['https://x.atlassian.net/rest/api/2', 'datacenter', 'https://x.atlassian.net/rest/api/2/search'],
    ['https://jira.test/rest/api/2', 'cloud', 'https://jira.test/rest/api/3/search/jql'],
  ])('of %s as %s is %s', (api_url, api_type, expected) => {
    expect(searchUrl(configOf('jira', { ...entry, api_url, api_type }))).toBe(expected);
  });
});

describe('jiraUrl', () => {
  it('appends a path to the API URL', () => {
    expect(jiraUrl(configOf('jira', entry), 'issue/OPS-1')).toBe('https://jira.test/rest/api/2/issue/OPS-1');
  });
});
