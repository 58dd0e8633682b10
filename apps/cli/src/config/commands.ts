import type { Command } from '../command-line/command';
import { optIn, optOut, singleSection, text } from '../command-line/flag';
import { LOOKBACK_FLAG, RETENTION_FLAG } from '../options/evaluator-flags';
import { CONFIG_FLAGS } from '../options/local-config';

export const CONFIG_COMMANDS: readonly Command[] = [
  {
    name: 'check config',
    args: 'FILE…',
    summary: 'Checks configuration files, files of silences, or manifests.',
    details:
      'Prints every error with its file, line, and column, and exits with 1 if there are any. Exits with 3 for warnings if --lint-fatal is set. Use - as FILE to read standard input.',
    sections: singleSection(
      optOut('lint', 'Warn about valid settings that are probably mistakes, such as unreachable routes.'),
      optIn('lint-fatal', 'Exit with 3 if there are warnings, such as a template that fails.'),
      ...CONFIG_FLAGS,
      RETENTION_FLAG,
      LOOKBACK_FLAG,
      text(
        'enable-feature',
        'NAME,…',
        "The notifier's feature flags. classic-mode and utf8-strict-mode change how matchers are parsed.",
        '',
      ),
    ),
    load: async () => (await import('./check-config')).checkConfig,
  },
  {
    name: 'set-password',
    args: 'FILE USER',
    summary: 'Sets the password of a user in a file for --web.config.file.',
    details: 'Creates the file if it is missing. Asks for the password, or reads it from a pipe or redirected file.',
    sections: [],
    load: async () => (await import('./set-password')).setPassword,
  },
  {
    name: 'token',
    args: 'NAME',
    summary: 'Creates a token for a program, and prints its line for --access.file.',
    details: 'Prints the token, then the line with its hash. It stores neither, so copy both.',
    sections: [],
    load: async () => (await import('./token')).createToken,
  },
];
