import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { SITUATIONS } from '../../in-process/support/monitored-situations';
import { Started } from '../../support/started';

const RULES = fileURLToPath(new URL('../../../examples/monitoring/rules.yml', import.meta.url));

const ALERTS: Record<keyof typeof SITUATIONS, readonly string[]> = {
  'normal operation': [],
  'a receiver that rejects notifications': ['TocsinNotificationsFailing'],
  'a receiver that is unavailable': ['TocsinNotificationsFailing', 'TocsinReceiverUnavailable'],
  'a template with an error': ['TocsinTemplateFailing'],
  'an invalid configuration': ['TocsinConfigurationInvalid'],
  'a notifier that is down': ['TocsinDown'],
  'two notifiers that do not know each other': [],
  'a cluster': [],
  'a cluster without Redis': ['TocsinInOutageMode'],
};

const started = new Started();
afterEach(() => started.stopAll());

describe('examples/monitoring/rules.yml', () => {
  it.each(Object.entries(SITUATIONS))('has the right alerts for %s', async (name, situation) => {
    const history = await situation(started, 'tocsin');
    expect(await history.test(RULES, ALERTS[name as keyof typeof SITUATIONS])).toContain('SUCCESS');
  });
});
