import { custom, type Decoder, string } from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { TEMPLATE_LANGUAGES, type TemplateLanguage } from './templates';

/** `template_language` in `global` or in a receiver. Not in Alertmanager. */
export const templateLanguage: Decoder<TemplateLanguage> = custom(string, (text, report) => {
  const language = TEMPLATE_LANGUAGES.find((known) => known === text);
  return language ?? report(`template_language must be one of ${TEMPLATE_LANGUAGES.join(', ')}, got ${quote(text)}`);
});
