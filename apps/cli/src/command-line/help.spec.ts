import { describe, expect, it } from 'vitest';
import { singleSection } from './flag';
import { formatManPage } from './help';

describe('formatManPage', () => {
  it('describes each command with its flags', () => {
    const flag = { name: 'a.b-c', kind: 'text', default: 'x', help: '.dot and \\n.' } as const;
    const command = { name: 'do it', args: 'FILE', summary: 'Does it.', sections: singleSection(flag) };
    const page = formatManPage([{ ...command, load: () => Promise.reject(new Error('not run')) }], '1.2.3');
    expect(page).toContain('.TH TOCSIN 1 "" "Tocsin 1.2.3"\n');
    expect(page).toContain(
      '.SS tocsin do it FILE\nDoes it.\n.TP\n\\fB\\-\\-a.b\\-c=TEXT\\fR\n\\&.dot and \\en. (default x)\n',
    );
  });
});
