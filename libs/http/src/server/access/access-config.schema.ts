import { type Role, ROLES } from '@tocsin/api/access';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import {
  bool,
  copyShape,
  custom,
  type Decoded,
  type Decoder,
  duration,
  list,
  listOrEmpty,
  object,
  optional,
  type Report,
  string,
  withDefault,
} from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { compileRegex } from '@tocsin/go/text/regex';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import type { AccessConfig, OpenIdConfig, ProxyConfig, RoleRule } from './access-config';
import type { SilenceLimits } from './identity';

const nonEmpty = custom(string, (text, report) => (text === '' ? report('expected a value') : text));

const role = custom(string, (text, report): Role | undefined => {
  const hint = didYouMean(text, ROLES) || `, expected one of ${ROLES.join(', ')}`;
  return ROLES.find((known) => known === text) ?? report(`unknown role ${quote(text)}${hint}`);
});

const headerName = custom(string, (text, report) =>
  /^[\w-]+$/.test(text) ? text.toLowerCase() : report('expected the name of a header, such as X-Forwarded-Email'),
);

const proxy = custom(
  object({ from: listOrEmpty(nonEmpty), user_header: headerName, groups_header: optional(headerName) }),
  (raw, report): ProxyConfig | undefined => {
    if (raw.from.length === 0) {
      return report('proxy needs "from", the addresses of the proxy: otherwise any client could claim any name');
    }
    return { from: raw.from, userHeader: raw.user_header, groupsHeader: raw.groups_header ?? null };
  },
);

const issuer = custom(string, (text, report) => {
  const url = URL.parse(text);
  const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(url?.hostname ?? '');
  const isSafe = url?.protocol === 'https:' || (url?.protocol === 'http:' && isLoopback);
  return isSafe ? text : report('expected an https:// URL; http:// is allowed only on loopback');
});

const openId = custom(
  object({
    issuer,
    client_id: nonEmpty,
    client_secret_file: nonEmpty,
    user_claim: withDefault(nonEmpty, 'email'),
    groups_claim: withDefault(nonEmpty, 'groups'),
    allow_unverified_email: withDefault(bool, false),
    scopes: optional(list(nonEmpty)),
  }),
  (raw): OpenIdConfig => ({
    issuer: raw.issuer,
    clientId: raw.client_id,
    clientSecretFile: raw.client_secret_file,
    userClaim: raw.user_claim,
    groupsClaim: raw.groups_claim,
    allowsUnverifiedEmail: raw.allow_unverified_email,
    scopes: raw.scopes ?? null,
  }),
);

// The error doesn't quote the value, because someone may have pasted the token itself.
const sha256 = custom(string, (text, report) =>
  /^[\da-f]{64}$/i.test(text) ? text.toLowerCase() : report('expected 64 hexadecimal digits, as `tocsin token` prints'),
);

const matchers = custom(string, (text, report) => {
  const parsed = parseMatchers(text, 'fallback');
  return parsed.ok ? parsed.matchers : report(parsed.error);
});

const SUBJECTS = ['user', 'group', 'token', 'basic_auth'] as const;

const ruleSettings = custom(
  object({
    user: withDefault(nonEmpty, null),
    group: withDefault(nonEmpty, null),
    token: withDefault(nonEmpty, null),
    basic_auth: withDefault(nonEmpty, null),
    role,
    // An empty `only` is an error and not the default, so that a template that renders nothing doesn't lift the limit.
    only: withDefault(list(matchers), null),
  }),
  (raw, report): Omit<RoleRule, 'line'> | undefined => {
    const [subject, other] = SUBJECTS.filter((key) => raw[key] !== null);
    if (subject === undefined || other !== undefined) return report(`expected exactly one of ${SUBJECTS.join(', ')}`);
    const only = raw.only?.flat() ?? null;
    if (only !== null && raw.role !== 'responder') return report('only the role responder can have "only"', ['only']);
    if (only?.length === 0) return report('expected at least one matcher, such as team="web"', ['only']);
    return { subject, name: raw[subject] ?? '', role: raw.role, only };
  },
);

const rule: Decoder<RoleRule> = {
  ...copyShape(ruleSettings),
  decode(place, context) {
    const settings = ruleSettings.decode(place, context);
    return settings && { ...settings, line: context.document.position(place.offset).line };
  },
};

const commentPattern = custom(string, (text, report): SilenceLimits['commentPattern'] | undefined => {
  const compiled = compileRegex(text);
  return compiled.ok ? { text, test: (comment) => compiled.regex.matcher(comment).find() } : report(compiled.error);
});

const silences = custom(
  object({
    max_duration: optional(custom(duration, (ms, report) => (ms > 0 ? ms : report('expected a duration such as 7d')))),
    comment_pattern: optional(commentPattern),
    require_one_of: listOrEmpty(nonEmpty),
  }),
  (raw): SilenceLimits => ({
    maxDurationMs: raw.max_duration ?? null,
    commentPattern: raw.comment_pattern ?? null,
    requireOneOf: raw.require_one_of,
  }),
);

const fields = object({
  proxy: withDefault(proxy, null),
  openid: withDefault(openId, null),
  tokens: listOrEmpty(object({ name: nonEmpty, sha256 })),
  anonymous: listOrEmpty(role),
  roles: listOrEmpty(rule),
  silences: withDefault(silences, null),
});

/** Decodes `--access.file`. */
export const accessConfig: Decoder<AccessConfig> = custom(fields, (raw, report) => {
  checkRules(raw, report);
  const tokenNamesByHash = new Map<string, string>();
  for (const [at, token] of raw.tokens.entries()) {
    if (tokenNamesByHash.has(token.sha256)) report('another token has the same hash', ['tokens', at, 'sha256']);
    tokenNamesByHash.set(token.sha256, token.name);
  }
  const { anonymous, roles: rules, silences: silenceLimits } = raw;
  return { proxy: raw.proxy, openId: raw.openid, tokenNamesByHash, anonymous, rules, silenceLimits };
});

/** Reports the entries of `roles` that name an unknown token, or that match every account at the OpenID provider. */
function checkRules({ roles, tokens, openid }: Decoded<typeof fields>, report: Report): void {
  const tokenNames = tokens.map(({ name }) => name);
  for (const [at, { subject, name }] of roles.entries()) {
    const path = ['roles', at, subject];
    if (subject === 'token' && !tokenNames.includes(name)) {
      report(`unknown token ${quote(name)}${didYouMean(name, tokenNames) || ': add it to "tokens"'}`, path);
    }
    if (subject === 'user' && openid !== null && /^[*@.]+$/.test(name)) {
      const advice = 'give the role to a group instead';
      report(`with openid, user '${name}' matches anyone who can get an account at the provider: ${advice}`, path);
    }
  }
}
