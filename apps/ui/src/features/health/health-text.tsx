import type { HealthText } from '@tocsin/api/health';
import { Fragment } from 'react';
import { Age, ClockTime } from '../../time/times';

/** Renders a text of the health API, with times in the user's time zone and ages that keep counting. */
export function HealthSentence({ text }: { text: HealthText }) {
  return text.map((part, index) => <Fragment key={index}>{renderPart(part)}</Fragment>);
}

function renderPart(part: HealthText[number]) {
  if (typeof part === 'string') return part;
  return 'time' in part ? <ClockTime at={part.time} /> : <Age at={part.ago} />;
}
