import { describeFileError } from '@tocsin/common/errors/input-errors';
import { machineClock } from '@tocsin/common/time/clock';
import { readTextFile } from '@tocsin/config/text-file.loader';
import type { TextResult } from '@tocsin/go/failure';
import {
  amtoolSample,
  openTemplates,
  parseTemplateData,
  type TemplateData,
  type TemplateLanguage,
  type TemplateLibrary,
  typicalSample,
  withHandlebars,
} from '@tocsin/notifier/templates';
import { requireOk, type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { loadLocalConfig, rejectAddedFiles } from '../options/local-config';

/**
 * Runs `tocsin template render`, which works like `amtool template render` and needs no server. Throws a `UsageError`
 * if flags are missing or conflict, or if the template fails.
 */
export const renderTemplate: RunCommand = async (flags, _args, console) => {
  if (!flags.isSet('template.text')) throw new UsageError('--template.text is required');
  const language = flags.choice<TemplateLanguage | ''>('template.language');
  const globs = flags.texts('template.glob');
  const configFile = flags.text('config.file');
  if (configFile !== '' && globs.length > 0) {
    throw new UsageError('--config.file and --template.glob cannot be used together');
  }
  if (configFile === '') rejectAddedFiles(flags);
  const chosen =
    configFile === ''
      ? await loadGlobTemplates(globs, language || 'go')
      : await loadConfigTemplates(configFile, language, flags);
  const form = flags.choice<'text' | 'html'>('template.type');
  const data = await loadTemplateData(flags, globs.length > 0 && chosen.language === 'go');
  const rendered: TextResult = chosen.templates[chosen.language].once(data)[form](flags.text('template.text'));
  console.out(requireOk(rendered).text);
  return 0;
};

interface Chosen {
  readonly templates: TemplateLibrary;
  readonly language: TemplateLanguage;
}

async function loadConfigTemplates(file: string, chosen: TemplateLanguage | '', flags: FlagValues): Promise<Chosen> {
  const config = await loadLocalConfig(file, flags);
  const language = chosen || config.templateLanguage;
  return { templates: language === 'go' ? config.templates : await withHandlebars(config.templates), language };
}

async function loadGlobTemplates(globs: readonly string[], language: TemplateLanguage): Promise<Chosen> {
  const opened = await openTemplates(globs, language === 'handlebars');
  if (opened.ok) return { templates: opened.templates, language };
  throw new UsageError(opened.errors.map(({ at, message }) => `${globs[at] ?? ''}: ${message}`).join('\n'));
}

/**
 * Loads `--template.data`, or returns sample data. `usesAmtoolSample` selects amtool's sample, to give the same output.
 */
async function loadTemplateData(flags: FlagValues, usesAmtoolSample: boolean): Promise<TemplateData> {
  const file = flags.text('template.data');
  if (file === '') {
    return usesAmtoolSample ? amtoolSample(machineClock.nowMs()) : typicalSample();
  }
  return readTemplateData(file);
}

/** Reads a file in the format of a webhook's body. Throws a `UsageError` if it is unreadable or invalid. */
export async function readTemplateData(file: string): Promise<TemplateData> {
  const json = await readTextFile(file).catch((error: unknown) => {
    throw new UsageError(`${file}: ${describeFileError(error)}`);
  });
  const parsed = parseTemplateData(json);
  if (!parsed.ok) throw new UsageError(parsed.error.replace(/^/gm, `${file}: `));
  return parsed.data;
}
