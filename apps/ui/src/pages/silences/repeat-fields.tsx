import { Button, NativeSelect, SegmentedControl, TextInput } from '@mantine/core';
import { unique } from '@tocsin/common/collections';
import { useMemo } from 'react';
import { useSettings } from '../../browser/local-storage';
import { toOptions } from '../../components/texts';
import { getTimeZoneName } from '../../time/format-time';
import { TimeField, TimeInput } from '../../components/time-field';
import { DEFAULT_REPEAT, MONDAY_FIRST, type Repeat, type Week, WEEKDAYS, WEEKS, withKind } from './repeat';
import classes from './silence-form.module.css';

const KINDS = toOptions<string>({
  never: 'Never',
  daily: 'Daily',
  weekdays: 'Weekdays',
  weekly: 'Weekly',
  monthly: 'Monthly',
  cron: 'Cron',
});

const WEEK_OPTIONS = [
  { value: '', label: 'Day of the month' },
  ...Object.entries(WEEKS).map(([value, name]) => ({ value, label: `The ${name}` })),
];
const WEEKDAY_OPTIONS = MONDAY_FIRST.map((weekday) => ({ value: String(weekday), label: WEEKDAYS[weekday] }));
const DAY_OPTIONS = [...Array.from({ length: 31 }, (_, at) => String(at + 1)), { value: 'L', label: 'Last day' }];

interface RepeatChoiceProps {
  /** Undefined for a silence that doesn't repeat. */
  readonly repeat: Repeat | undefined;
  /** False for an existing series, which "Stop repeating" ends. */
  readonly offersNever: boolean;
  readonly onChange: (repeat: Repeat | undefined) => void;
}

/** Renders the choice of how often a silence repeats. */
export function RepeatChoice({ repeat, offersNever, onChange }: RepeatChoiceProps) {
  const { zone } = useSettings();
  const current = repeat ?? { ...DEFAULT_REPEAT, location: getTimeZoneName(zone) };
  return (
    <fieldset className={classes.fieldset}>
      <legend>Repeat</legend>
      <SegmentedControl
        className={classes.kinds}
        fullWidth
        aria-label="Repeat"
        data={offersNever ? KINDS : KINDS.slice(1)}
        value={repeat?.kind ?? 'never'}
        onChange={(kind) => onChange(kind === 'never' ? undefined : withKind(current, kind as Repeat['kind']))}
      />
    </fieldset>
  );
}

interface FieldsProps {
  readonly repeat: Repeat;
  readonly onChange: (changes: Partial<Repeat>) => void;
}

/** Renders the days, times, time zone, and end of a schedule. */
export function RepeatFields({ repeat, onChange }: FieldsProps) {
  const { kind, location, untilMs } = repeat;
  const zones = useMemo(() => unique(['UTC', ...Intl.supportedValuesOf('timeZone'), location]), [location]);
  const bind = (name: 'cron' | 'duration' | 'location') => ({
    value: repeat[name],
    onChange: (event: { currentTarget: { value: string } }) => onChange({ [name]: event.currentTarget.value }),
  });
  return (
    <>
      {kind === 'weekly' && <WeekdayButtons repeat={repeat} onChange={onChange} />}
      {kind === 'monthly' && <MonthlyFields repeat={repeat} onChange={onChange} />}
      <div className={classes.schedule}>
        {kind === 'cron' ? (
          <>
            <TextInput label="Cron schedule" autoCapitalize="off" spellCheck={false} {...bind('cron')} />
            <TextInput label="Duration" autoCapitalize="off" {...bind('duration')} />
          </>
        ) : (
          <>
            <TimeField kind="time" label="From" value={repeat.from} onChange={(from) => onChange({ from })} />
            <TimeField kind="time" label="To" value={repeat.to} onChange={(to) => onChange({ to })} />
          </>
        )}
        <NativeSelect label="Time zone" data={zones} {...bind('location')} />
      </div>
      <TimeInput
        label="Stop repeating after (default: never)"
        ms={untilMs}
        onChange={(ms) => onChange({ untilMs: ms })}
      />
    </>
  );
}

function WeekdayButtons({ repeat: { weekdays }, onChange }: FieldsProps) {
  const toggle = (toggled: number): void =>
    onChange({ weekdays: MONDAY_FIRST.filter((weekday) => weekdays.includes(weekday) !== (weekday === toggled)) });
  return (
    <fieldset className={classes.fieldset}>
      <legend>On</legend>
      <div className={classes.weekdays}>
        {MONDAY_FIRST.map((weekday) => (
          <Button key={weekday} aria-pressed={weekdays.includes(weekday)} onClick={() => toggle(weekday)}>
            {WEEKDAYS[weekday].slice(0, 3)}
          </Button>
        ))}
      </div>
    </fieldset>
  );
}

function MonthlyFields({ repeat: { week, weekdays, day }, onChange }: FieldsProps) {
  return (
    <div className={classes.pair}>
      <NativeSelect
        label="On"
        data={WEEK_OPTIONS}
        value={week ?? ''}
        onChange={({ currentTarget: { value } }) => onChange({ week: value === '' ? null : (value as Week) })}
      />
      {week === null ? (
        <NativeSelect
          label="Day"
          data={DAY_OPTIONS}
          value={day}
          onChange={(event) => onChange({ day: event.currentTarget.value })}
        />
      ) : (
        <NativeSelect
          label="Weekday"
          data={WEEKDAY_OPTIONS}
          value={String(weekdays[0] ?? 0)}
          onChange={(event) => onChange({ weekdays: [Number(event.currentTarget.value)] })}
        />
      )}
    </div>
  );
}
