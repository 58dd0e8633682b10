import { Combobox, Pill, PillsInput, useCombobox } from '@mantine/core';
import { type KeyboardEvent, type RefObject, useMemo, useState } from 'react';
import { addRecent, readRecent } from '../../browser/local-storage';
import type { AlertsAndGroups } from '../../live/snapshot';
import { useShownState } from '../../live/use-live';
import { useNow } from '../../time/times';
import { indexLabels, type LabelIndex } from './facets';
import classes from './filter-bar.module.css';
import { isRegexEngineLoading, loadRegexEngine } from './regex-engine';
import { suggest, type Suggestion } from './suggest';
import { parseTerms, formatTerm } from './term';
import { useFilter } from './use-filter';

const HISTORY_KEY = 'tocsin.filters';
const MAX_HISTORY = 30;

interface Props {
  readonly inputRef?: RefObject<HTMLInputElement | null>;
  readonly label: string;
  readonly placeholder?: string;
  /** Why the screen ignores some terms, shown after the errors in the URL. Empty strings are left out. */
  readonly errors?: readonly string[];
}

/** Renders the filter input: each condition as a removable pill, then a text field with suggestions. */
export function FilterBar({
  inputRef,
  label,
  placeholder = 'severity="critical", @state=active, or text',
  errors = [],
}: Props) {
  const { terms, errors: addressErrors, setTerms } = useFilter();
  const [typed, setTyped] = useState('');
  const [error, setError] = useState('');
  const combobox = useCombobox({ onDropdownClose: () => combobox.resetSelectedOption() });
  const shownErrors = [...addressErrors, ...errors, error].filter((one) => one !== '');
  const options = useSuggestions(typed, combobox.dropdownOpened);

  const changeText = (text: string): void => {
    setTyped(text);
    setError('');
    combobox.openDropdown();
    combobox.resetSelectedOption();
  };
  const add = (text: string): void => {
    const parsed = parseTerms(text);
    if (!parsed.ok) {
      if (isRegexEngineLoading()) void loadRegexEngine().then((isLoaded) => isLoaded && add(text));
      return setError(parsed.error);
    }
    const present = new Set(terms.map(formatTerm));
    setTerms([...terms, ...parsed.terms.filter((term) => !present.has(formatTerm(term)))]);
    if (text.trim() !== '') addRecent(HISTORY_KEY, text.trim(), MAX_HISTORY);
    changeText('');
    combobox.closeDropdown();
  };
  const accept = ({ text, isComplete }: Suggestion): void => (isComplete ? add(text) : changeText(text));
  const handleKey = (event: KeyboardEvent): void => {
    if (event.key === 'Enter' && combobox.getSelectedOptionIndex() === -1) {
      event.preventDefault();
      add(typed);
    } else if (event.key === 'Backspace' && typed === '' && terms.length > 0) {
      event.preventDefault();
      const last = terms.at(-1);
      setTerms(terms.slice(0, -1));
      if (last !== undefined) setTyped(formatTerm(last));
    } else if (event.key === 'Escape' && !combobox.dropdownOpened) {
      if (event.currentTarget instanceof HTMLElement) event.currentTarget.blur();
    }
  };

  return (
    <Combobox
      store={combobox}
      keepMounted={false}
      onOptionSubmit={(at) => {
        const option = options[Number(at)];
        if (option) accept(option);
      }}
    >
      <Combobox.DropdownTarget>
        <PillsInput
          size="sm"
          error={shownErrors.length > 0 && <ErrorList errors={shownErrors} />}
          className={classes.bar}
        >
          <Pill.Group>
            {terms.map((term, at) => (
              <Pill
                key={formatTerm(term)}
                withRemoveButton
                className={classes.pill}
                removeButtonProps={{ 'aria-label': `Remove ${formatTerm(term)}`, tabIndex: 0, 'aria-hidden': false }}
                onRemove={() => setTerms(terms.toSpliced(at, 1))}
              >
                {formatTerm(term)}
              </Pill>
            ))}
            <Combobox.EventsTarget>
              <PillsInput.Field
                ref={inputRef}
                value={typed}
                aria-label={label}
                placeholder={terms.length === 0 ? placeholder : ''}
                spellCheck={false}
                autoComplete="off"
                onFocus={() => {
                  combobox.openDropdown();
                  void loadRegexEngine();
                }}
                onClick={() => combobox.openDropdown()}
                onBlur={() => combobox.closeDropdown()}
                onChange={(event) => changeText(event.currentTarget.value)}
                onKeyDown={handleKey}
              />
            </Combobox.EventsTarget>
          </Pill.Group>
        </PillsInput>
      </Combobox.DropdownTarget>
      <Combobox.Dropdown hidden={options.length === 0}>
        <Combobox.Options mah={320} style={{ overflowY: 'auto' }}>
          {options.map(({ text, count }, at) => (
            <Combobox.Option key={text} value={String(at)} className={classes.option}>
              <span>{text}</span>
              {count !== null && <span className="dimmed">{count}</span>}
            </Combobox.Option>
          ))}
        </Combobox.Options>
      </Combobox.Dropdown>
    </Combobox>
  );
}

function ErrorList({ errors }: { errors: readonly string[] }) {
  return errors.map((error) => (
    <span key={error} className={classes.error} role="alert">
      {error}
    </span>
  ));
}

function useSuggestions(typed: string, isOpen: boolean): Suggestion[] {
  const index = useLabelIndex(useShownState(), isOpen);
  return useMemo(() => (isOpen ? suggest(typed, index, readRecent(HISTORY_KEY)) : []), [isOpen, typed, index]);
}

const EMPTY: LabelIndex = new Map();

/** Returns the label values to suggest. Recounts only every 30 seconds, because counting 20,000 alerts takes 100 ms. */
export function useLabelIndex({ alerts, groups }: AlertsAndGroups, isNeeded = true): LabelIndex {
  const nowMs = useNow(30_000);
  const hasAlerts = alerts.length > 0;
  // oxlint-disable-next-line react/exhaustive-deps -- The time triggers a recount, and changed alerts must not.
  return useMemo(() => (isNeeded && hasAlerts ? indexLabels(alerts, groups) : EMPTY), [isNeeded, hasAlerts, nowMs]);
}
