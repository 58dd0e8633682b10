import { ActionIcon, Button, Menu, TextInput } from '@mantine/core';
import { type FormEvent, useState } from 'react';
import { formatAddress, type Params, parseAddress, withParams } from '../../browser/address';
import { readStored, writeStored } from '../../browser/local-storage.client';
import { CloseIcon } from '../../components/icons';

interface SavedView {
  readonly name: string;
  /** `#/alerts?…`. */
  readonly address: string;
}

const KEY = 'tocsin.views';

/** A menu of named filters with their grouping and sorting, stored in this browser. */
export function SavedViews({ params, onChange }: { params: Params; onChange: (params: Params) => void }) {
  const [views, setViews] = useState(() => readStored<SavedView[]>(KEY) ?? []);
  const [name, setName] = useState('');
  const address = formatAddress(['alerts'], withParams(params, { alert: '', why: '' }));
  const current = views.find((view) => view.address === address);

  const save = (next: SavedView[]): void => {
    setViews(next);
    writeStored(KEY, next);
  };
  const saveCurrent = (event: FormEvent): void => {
    event.preventDefault();
    if (name.trim() === '') return;
    save([...views.filter((view) => view.name !== name.trim()), { name: name.trim(), address }]);
    setName('');
  };
  return (
    <Menu position="bottom-end" width={260} trapFocus>
      <Menu.Target>
        <Button variant="default" size="xs">
          {current?.name ?? 'Saved views'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {views.map((view) => (
          <Menu.Item
            key={view.name}
            component="div"
            onClick={() => onChange(parseAddress(view.address).params)}
            rightSection={
              <ActionIcon
                size="sm"
                aria-label={`Delete ${view.name}`}
                onClick={(event) => {
                  event.stopPropagation();
                  save(views.filter((other) => other !== view));
                }}
              >
                <CloseIcon />
              </ActionIcon>
            }
          >
            {view.name}
          </Menu.Item>
        ))}
        <form onSubmit={saveCurrent} style={{ padding: '0.4rem' }}>
          <TextInput
            size="xs"
            label="Save current view as"
            placeholder="My team, critical"
            value={name}
            onChange={(event) => setName(event.currentTarget.value)}
            onKeyDown={(event) => event.stopPropagation()}
          />
        </form>
      </Menu.Dropdown>
    </Menu>
  );
}
