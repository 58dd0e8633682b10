import { BlockList, isIP } from 'node:net';
import { dirname, resolve } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { Secret } from '@tocsin/config/secret';
import { readTextFileSync } from '@tocsin/config/text-file.loader';
import { formatFindings, type YamlDocument, type YamlFinding } from '@tocsin/config/yaml-document';
import { type Failure, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import type { AccessConfig } from './access-config';
import { accessConfig } from './access-config.schema';

/** A valid access file, together with the proxy addresses and the client secret that it names. */
export interface LoadedAccessConfig {
  readonly config: AccessConfig;
  /** The addresses in `proxy.from`. */
  readonly proxies: BlockList;
  /** Null without `openid`, or if the secret is optional and can't be read. */
  readonly clientSecret: Secret | null;
  readonly warnings: readonly YamlFinding[];
}

type AccessLoadResult = ({ ok: true } & LoadedAccessConfig) | Failure;

/** What a process does with the `openid` section. */
export interface AccessFileUse {
  /**
   * Whether the process signs people in, for which it needs the client secret. Other processes accept no sessions,
   * because they don't see sign-outs.
   */
  readonly signsIn: boolean;
  /** Whether `--web.external-url` is set. */
  readonly hasExternalUrl: boolean;
}

/** A shorter secret could be guessed from a session cookie, which it signs. */
const MIN_SECRET_LENGTH = 16;

/** Reads and checks an access file. The error has one line for each mistake, with its position. */
export function loadAccessConfig(file: string, use: AccessFileUse): AccessLoadResult {
  let text: string;
  try {
    text = readTextFileSync(file);
  } catch (error) {
    return toFailure(`${file}: ${describeFileError(error)}`);
  }
  return parseAccessConfig(text, file, use);
}

/** Checks the text of an access file, like `loadAccessConfig`. */
export function parseAccessConfig(text: string, file: string, use: AccessFileUse): AccessLoadResult {
  const parsed = parseYaml(text);
  if (!parsed.ok) return toFailure(formatFindings(file, parsed.findings));
  const decoded = decodeDocument(parsed.document, accessConfig);
  if (!decoded.ok) return toFailure(formatFindings(file, decoded.findings));
  const config = decoded.value;
  const findings: Findings = { document: parsed.document, errors: [], warnings: [] };
  const proxies = readProxies(config, findings);
  const clientSecret = readClientSecret(config, file, use, findings);
  if (config.openId !== null && use.signsIn && !use.hasExternalUrl) {
    const message = 'openid needs --web.external-url, to which the provider sends people back';
    findings.errors.push(parsed.document.finding(['openid'], message));
  }
  if (findings.errors.length > 0) return toFailure(formatFindings(file, findings.errors));
  return { ok: true, config, proxies, clientSecret, warnings: findings.warnings };
}

/** The errors and warnings found so far, and the document that provides their positions. */
interface Findings {
  readonly document: YamlDocument;
  readonly errors: YamlFinding[];
  readonly warnings: YamlFinding[];
}

/** Parses the addresses and networks in `proxy.from`, and warns about each network. */
function readProxies({ proxy }: AccessConfig, { document, errors, warnings }: Findings): BlockList {
  const proxies = new BlockList();
  for (const [at, text] of (proxy?.from ?? []).entries()) {
    const path = ['proxy', 'from', at];
    const [, address = '', prefix] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
    const version = isIP(address);
    const allBits = version === 4 ? 32 : 128;
    const bits = Number(prefix ?? allBits);
    if (version === 0 || bits > allBits) {
      errors.push(
        document.finding(path, `expected an IP address or a network such as 10.0.0.0/24, got ${quote(text)}`),
      );
      continue;
    }
    proxies.addSubnet(address, bits, version === 4 ? 'ipv4' : 'ipv6');
    if (bits < allBits) {
      const message = `anyone in the network ${text} can claim any name; list only the addresses of the proxy`;
      warnings.push(document.finding(path, message));
    }
  }
  return proxies;
}

/** Returns the client secret, or null if the process signs no one in or the secret can't be read. */
function readClientSecret(
  { openId }: AccessConfig,
  file: string,
  use: AccessFileUse,
  findings: Findings,
): Secret | null {
  if (openId === null || !use.signsIn) return null;
  const secretFile = resolve(dirname(file), openId.clientSecretFile);
  const describe = (message: string) => findings.document.finding(['openid', 'client_secret_file'], message);
  const fail = (reason: string): null => {
    findings.errors.push(describe(`${secretFile}: ${reason}`));
    return null;
  };
  let secret: string;
  try {
    secret = readTextFileSync(secretFile).trim();
  } catch (error) {
    return fail(describeFileError(error));
  }
  if (secret === '') return fail('the file is empty');
  if (secret.length < MIN_SECRET_LENGTH) {
    findings.warnings.push(describe('the client secret is short, and anyone who guesses it can forge a session'));
  }
  return new Secret(secret);
}
