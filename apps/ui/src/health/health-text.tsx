import type { HealthText } from '@tocsin/api/health';
import { Fragment } from 'react';
import { ClockTime, TimeFromNow } from '../time/times';

/** Renders a text of the health API, with times in the user's time zone and ages that keep counting. */
export function HealthSentence({ text }: { text: HealthText }) {
  return text.map((part, index) => <Fragment key={index}>{renderPart(part)}</Fragment>);
}

function renderPart(part: HealthText[number]) {
  if (typeof part === 'string') return part;
  return 'time' in part ? <ClockTime at={part.time} /> : <Age time={part.ago} />;
}

/** Renders an RFC 3339 time as an age, such as `4s ago`. */
export function Age({ time }: { time: string }) {
  return (
    <>
      <TimeFromNow at={time} isShort /> ago
    </>
  );
}
