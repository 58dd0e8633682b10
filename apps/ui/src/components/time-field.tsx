import { TextInput, type TextInputProps } from '@mantine/core';
import { useState } from 'react';
import { useSettings } from '../browser/local-storage';
import { formatDateTimeInput, parseDateTimeInput } from '../time/format-time';
import { CalendarIcon, ClockIcon } from './icons';
import classes from './time-field.module.css';

const KINDS = {
  'datetime-local': { placeholder: 'YYYY-MM-DD hh:mm', example: '2027-01-05 18:00', icon: <CalendarIcon /> },
  time: { placeholder: 'hh:mm', example: '18:00', icon: <ClockIcon /> },
};

interface Props extends Pick<TextInputProps, 'label' | 'aria-label' | 'title' | 'leftSection' | 'onBlur'> {
  /** `time` asks only for a time of day. */
  readonly kind?: keyof typeof KINDS;
  /** Such as `2027-01-05T18:00`, or `18:00` for a time of day. It can be incomplete while the user types. */
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/**
 * Renders an input for a time with a 24-hour clock, like all other times on the screen. The browser's own input follows
 * its language and may show `01/05/2027 06:00 PM`, so it serves only as the picker behind the icon.
 */
export function TimeField({ kind = 'datetime-local', value, onChange, ...inputProps }: Props) {
  const { placeholder, example, icon } = KINDS[kind];
  const isComplete = parseDateTimeInput(kind === 'time' ? `1970-01-01T${value}` : value, 'utc') !== null;
  const isInvalid = value !== '' && !isComplete;
  const picker = (
    <>
      {icon}
      <input
        className={classes.picker}
        type={kind}
        tabIndex={-1}
        aria-hidden
        value={isComplete ? value : ''}
        onClick={(event) => event.currentTarget.showPicker()}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
    </>
  );
  return (
    <TextInput
      {...inputProps}
      // This keeps the browser from submitting the form with an incomplete time.
      ref={(input) => input?.setCustomValidity(isInvalid ? `Enter a time such as ${example}.` : '')}
      placeholder={placeholder}
      autoComplete="off"
      error={isInvalid}
      rightSection={picker}
      rightSectionPointerEvents="all"
      value={value.replace('T', ' ')}
      onChange={(event) => onChange(event.currentTarget.value.trimStart().replace(' ', 'T'))}
    />
  );
}

interface TimeInputProps {
  readonly label: string;
  /** A word to show inside the input. If it is set, the label is visible only to screen readers. */
  readonly prefix?: string;
  /** The time in epoch ms, or null for an empty input. */
  readonly ms: number | null;
  /** Called with null if the user clears the input. It isn't called while the time is incomplete. */
  readonly onChange: (ms: number | null) => void;
}

/** Renders a date and time input in the user's time zone. */
export function TimeInput({ label, prefix, ms, onChange }: TimeInputProps) {
  const { zone } = useSettings();
  // Keep the raw input until blur. An incomplete time has no value in `ms`.
  const [typed, setTyped] = useState<string | null>(null);
  const text = zone === 'utc' ? `${label} (UTC)` : label;
  return (
    <TimeField
      {...(prefix === undefined
        ? { label: text }
        : { 'aria-label': text, title: text, leftSection: zone === 'utc' ? 'UTC' : prefix })}
      value={typed ?? (ms === null ? '' : formatDateTimeInput(ms, zone))}
      onChange={(value) => {
        setTyped(value);
        const typedMs = parseDateTimeInput(value, zone);
        if (typedMs !== null || value === '') onChange(typedMs);
      }}
      onBlur={() => setTyped(null)}
    />
  );
}
