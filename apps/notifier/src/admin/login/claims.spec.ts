import { describe, expect, it } from 'vitest';
import { type Claims, readPerson, shortenReceived, type UserInfo } from './claims';

const SETTINGS = { userClaim: 'email', groupsClaim: 'groups', allowsUnverifiedEmail: false };
const NO_USER_INFO: UserInfo = { claims: {}, error: null };
const ALICE = { iss: 'https://id.test', sub: '1', email: 'alice@example.com' };

function readReceived(claims: Claims, groupsClaim: string, userInfo = NO_USER_INFO) {
  const person = readPerson({ ...ALICE, ...claims }, userInfo, { ...SETTINGS, groupsClaim });
  if (!person.ok) throw new Error(person.reason);
  return person.received;
}

describe('readPerson', () => {
  it.each<[string, Claims]>([
    ['groups', { groups: 'sre' }],
    ['realm_access.roles', { realm_access: { roles: ['sre'] } }],
    ['resource_access.my.app.roles', { resource_access: { my: { roles: ['web'] }, 'my.app': { roles: ['sre'] } } }],
    ['https://example.com/groups', { 'https://example.com/groups': ['sre', 'sre', 1] }],
  ])('finds the groups in %s, and lists that claim', (name, claims) => {
    const listed = expect.arrayContaining([name]);
    expect(readReceived(claims, name)).toEqual({ claims: listed, groups: ['sre'], noGroupsReason: null });
  });

  it.each<[string, Claims, string | null]>([
    ['the provider sent no claim "groups"', { roles: ['sre'] }, null],
    ['is an empty list', { groups: [] }, null],
    ['is not a list of names', { groups: { sre: { 1: 'example.com' } } }, null],
    ['overage', { _claim_names: { groups: 'src1' } }, 'status 401'],
    ['overage', { hasgroups: true }, null],
    ['userinfo failed: status 401', {}, 'status 401'],
  ])('explains an empty list of groups with "%s"', (reason, claims, error) => {
    expect(readReceived(claims, 'groups', { claims: {}, error }).noGroupsReason).toContain(reason);
  });

  it('names the claims that arrived if the login is missing', () => {
    expect(readPerson({ iss: 'a', sub: '1', upn: 'alice' }, NO_USER_INFO, SETTINGS)).toEqual({
      ok: false,
      reason: 'the provider sent no usable claim "email", only sub, upn; check user_claim and scopes',
    });
  });

  it.each([false, true])('accepts an unverified address only with allow_unverified_email: %s', (isAllowed) => {
    const userInfo = { claims: { email_verified: 'false' }, error: null };
    expect(readPerson(ALICE, userInfo, { ...SETTINGS, allowsUnverifiedEmail: isAllowed }).ok).toBe(isAllowed);
  });

  it.each([
    [[true, 'true', 'True', 1, null], true],
    [[false, 'False', 0, '0', ''], false],
  ])('counts an email_verified of %j as %s', (values, expected) => {
    const people = values.map((value) => readPerson({ ...ALICE, email_verified: value }, NO_USER_INFO, SETTINGS));
    expect(people.map(({ ok }) => ok)).toEqual(values.map(() => expected));
  });
});

describe('shortenReceived', () => {
  it('marks a list that it has shortened', () => {
    const received = { claims: ['email'], groups: ['sre', 'web', 'db'], noGroupsReason: null };
    expect(shortenReceived(received, 12)).toEqual({ ...received, groups: ['sre', 'web', '…'] });
  });
});
