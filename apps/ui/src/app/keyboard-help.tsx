import { Kbd, Modal } from '@mantine/core';
import { pages } from '../pages/pages';
import classes from './shell.module.css';

const alertShortcuts = [
  ['/', 'filter'],
  ['j  k', 'next, previous alert or group'],
  ['Enter', 'open alert; expand or collapse group'],
  ['w', 'why was I (not) notified?'],
  ['a', 'acknowledge alert or group'],
  ['s', 'silence alert or group'],
  ['p', 'pause or resume live updates'],
  ['Esc', 'close alert, back to the list'],
] as const;

export function KeyboardHelp({ isOpen, close }: { isOpen: boolean; close: () => void }) {
  const pageShortcuts = pages.map(({ key, title }) => [`g  ${key}`, title] as const);
  return (
    <Modal opened={isOpen} onClose={close} title="Keyboard shortcuts" size="lg">
      <div className={classes.shortcuts}>
        <Shortcuts title="Alerts" shortcuts={alertShortcuts} />
        <Shortcuts title="Global" shortcuts={[...pageShortcuts, ['?', 'this help']]} />
      </div>
    </Modal>
  );
}

/** Keys of a sequence are separated by two spaces. */
function Shortcuts({ title, shortcuts }: { title: string; shortcuts: readonly (readonly [string, string])[] }) {
  return (
    <section>
      <h3>{title}</h3>
      <dl>
        {shortcuts.map(([keys, action]) => (
          <div key={keys}>
            <dt>
              {keys.split('  ').map((key) => (
                <Kbd key={key}>{key}</Kbd>
              ))}
            </dt>
            <dd>{action}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
