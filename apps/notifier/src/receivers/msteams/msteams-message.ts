import { type Rendering } from '../templates/rendering';
import { type FieldRules, renderField, teamsText } from '../templates/field-rules';
import { truncateJson } from '../templates/truncate';
import { type MsteamsConfig } from './msteams.schema';

const RED = '8C1A1A';
const GREEN = '2DC72D';
const GREY = '808080';

/** Bytes in JSON. Teams rejects messages of more than 28 KB; Alertmanager does not truncate them. */
export const TEAMS_RULES = {
  title: { max: 1024, cut: truncateJson, escape: teamsText },
  text: { max: 24 * 1024, cut: truncateJson, escape: teamsText },
} satisfies Record<string, FieldRules>;

/** The request body. Source: Alertmanager, `msteams`. */
export function msteamsMessage({ title, summary, text }: MsteamsConfig, rendering: Rendering): object {
  const { facts } = rendering;
  return {
    '@context': 'http://schema.org/extensions',
    type: 'MessageCard',
    title: renderField(rendering, title, TEAMS_RULES.title, 'subject'),
    summary: renderField(rendering, summary, TEAMS_RULES.title, 'subject'),
    text: renderField(rendering, text, TEAMS_RULES.text, 'body'),
    themeColor: facts.status === 'firing' ? RED : facts.state === 'resolved' ? GREEN : GREY,
  };
}
