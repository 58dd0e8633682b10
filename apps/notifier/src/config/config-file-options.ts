import type { Variables } from '@tocsin/config/variables';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { OnCallOptions } from '../on-call/active-on-call';
import type { ConfigSource } from './config-source.service';

/** The flags that name the configuration files and control how they are parsed. */
export abstract class ConfigFileOptions extends OnCallOptions {
  /** Empty in a shadow that uses Alertmanager's configuration. Source: `--config.file`. */
  abstract readonly configFile: string;
  /** The file with Tocsin's own settings. Null if they are in `configFile`. */
  abstract readonly extensionsFile: string | null;
  /** The environment variables that these files can use. Null if none are replaced. Source: `--config.expand-env`. */
  abstract readonly variables: Variables | null;
  abstract readonly matcherMode: MatcherMode;
  /** Source: `--receiver.alertmanager-messages`. See `MessageConfig`. */
  abstract readonly usesAlertmanagerMessages?: boolean;
  /** Changes the text of these files before it is parsed. */
  abstract readonly editConfig?: (text: string) => string;
  /** The source that a shadow uses instead of the usual one, so that no sender or tracer is created. */
  abstract readonly configSource?: ConfigSource;
}
