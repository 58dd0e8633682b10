import type { SentencePart } from '@tocsin/api/explanation';
import { formatAddress } from '../browser/address';
import { LinkedText } from '../components/linked-text';
import { ClockTime } from '../time/times';
import { alertAddress } from '../browser/address';

/** A sentence of the notifier, with its times in the chosen time zone and links to the silences and alerts it names. */
export function Sentence({ parts }: { parts: readonly SentencePart[] }) {
  return parts.map((part, index) => {
    if (typeof part === 'string') return <LinkedText key={index}>{part}</LinkedText>;
    if ('time' in part) return <ClockTime key={index} ms={Date.parse(part.time)} seconds />;
    const address = 'silence' in part ? formatAddress(['silences', part.silence]) : alertAddress(part.alert);
    return (
      <a key={index} href={address}>
        {part.text}
      </a>
    );
  });
}
