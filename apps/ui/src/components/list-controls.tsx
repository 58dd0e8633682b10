import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { param, withParams } from '../browser/address';
import { changeParams, closeOverlay, openOverlay, useAddress, useParam } from '../browser/use-address';
import { useIsWide } from '../browser/use-width';
import classes from './screen.module.css';

/** A search field for the list on a screen. Its text is the URL parameter `text`. */
export function SearchField({
  label,
  placeholder,
  className = classes.search,
}: {
  label: string;
  placeholder: string;
  className?: string | undefined;
}) {
  const text = useParam('text');
  return (
    <TextInput
      className={className}
      aria-label={label}
      placeholder={placeholder}
      value={text}
      onChange={(event) => changeParams({ text: event.currentTarget.value })}
    />
  );
}

/** The row whose panel is open. */
export interface Selection<Entry> {
  /** Undefined if no panel is open. */
  readonly selected: Entry | undefined;
  /** Whether the URL names a row that doesn't exist, as an old link may. */
  readonly isMissing: boolean;
  readonly select: (entry: Entry) => void;
  /** For `back` of the `Panel`. */
  readonly onBack: () => void;
}

/**
 * Keeps the selected row in the URL parameter `name`. While the panel fits beside the list and the URL selects nothing,
 * it shows `first`, and stays there if the list is reordered.
 */
export function useSelection<Entry>(
  name: string,
  entries: readonly Entry[],
  getKey: (entry: Entry) => string,
  first: Entry | undefined,
): Selection<Entry> {
  const { path, params } = useAddress();
  const isWide = useIsWide();
  const [defaultKey, setDefaultKey] = useState<string | null>(null);
  const find = (key: string | null) => entries.find((entry) => getKey(entry) === key);
  const byDefault = find(defaultKey) ?? first;
  // React allows setting state during a render, and renders again before it paints.
  if (byDefault !== undefined && getKey(byDefault) !== defaultKey) setDefaultKey(getKey(byDefault));
  const select = (entry: Entry): void => {
    const changes = { [name]: getKey(entry) };
    if (isWide) changeParams(changes);
    else openOverlay(path, withParams(params, changes));
  };
  const key = param(params, name);
  const selected = key === '' && isWide ? byDefault : find(key);
  return {
    selected,
    isMissing: key !== '' && selected === undefined,
    select,
    onBack: () => closeOverlay(path, withParams(params, { [name]: '' })),
  };
}
