import { ActionIcon, type MantineColorScheme, Menu, useMantineColorScheme } from '@mantine/core';
import { changeSettings, type Settings, useSettings } from '../browser/settings.client';
import { GearIcon } from '../components/icons';

const schemes = { auto: 'System', light: 'Light', dark: 'Dark' } satisfies Record<MantineColorScheme, string>;
const zones = { browser: 'Browser', utc: 'UTC' } satisfies Record<Settings['zone'], string>;
const densities = { normal: 'Normal', dense: 'Compact' } satisfies Record<Settings['density'], string>;

export function SettingsMenu({ onHelp }: { onHelp: () => void }) {
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { zone, density } = useSettings();
  return (
    <Menu position="bottom-end" withinPortal width={200} closeOnItemClick={false}>
      <Menu.Target>
        <ActionIcon aria-label="Settings" size="lg">
          <GearIcon />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        <Options title="Theme" options={schemes} selected={colorScheme} select={setColorScheme} />
        <Options
          title="Time zone"
          options={zones}
          selected={zone}
          select={(value) => changeSettings({ zone: value })}
        />
        <Options
          title="Density"
          options={densities}
          selected={density}
          select={(value) => changeSettings({ density: value })}
        />
        <Menu.Divider />
        <Menu.Item onClick={onHelp} closeMenuOnClick>
          Keyboard shortcuts
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}

interface OptionsProps<Name extends string> {
  readonly title: string;
  readonly options: Readonly<Record<Name, string>>;
  readonly selected: Name;
  readonly select: (name: Name) => void;
}

function Options<Name extends string>({ title, options, selected, select }: OptionsProps<Name>) {
  return (
    <>
      <Menu.Label>{title}</Menu.Label>
      {(Object.keys(options) as Name[]).map((name) => (
        <Menu.Item
          key={name}
          role="menuitemradio"
          aria-checked={name === selected}
          onClick={() => select(name)}
          rightSection={name === selected ? '✓' : null}
        >
          {options[name]}
        </Menu.Item>
      ))}
    </>
  );
}
