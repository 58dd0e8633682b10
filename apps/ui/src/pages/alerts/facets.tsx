import { useState } from 'react';
import type { Facet } from '../../filter/label-index';
import { selectedValues, withValueToggled } from '../../filter/facet-values';
import type { Term } from '../../filter/term';
import classes from './toolbar.module.css';

interface Props {
  readonly facets: readonly Facet[];
  readonly terms: readonly Term[];
  readonly onChange: (terms: readonly Term[]) => void;
}

/** Number of values without and with "more". */
const COLLAPSED_COUNT = 6;
const EXPANDED_COUNT = 60;

/** Labels of the listed alerts with the number of active alerts for each value. Several values of a label can be selected. */
export function Facets({ facets, terms, onChange }: Props) {
  return (
    <div className={classes.facets}>
      {facets.map((facet) => (
        <FacetValues key={facet.name} facet={facet} terms={terms} onChange={onChange} />
      ))}
    </div>
  );
}

function FacetValues({ facet: { name, values }, terms, onChange }: { facet: Facet } & Omit<Props, 'facets'>) {
  const [isExpanded, setExpanded] = useState(false);
  const selected = selectedValues(terms, name);
  const title = name.replace(/^@/, '');
  const toggle = (value: string, isAlt: boolean): void =>
    onChange(withValueToggled(terms, name, value, isAlt ? 'without' : 'only'));
  return (
    <section className={classes.facet} aria-label={`Filter by ${title}`}>
      <h3>{title}</h3>
      <ul>
        {values.slice(0, isExpanded ? EXPANDED_COUNT : COLLAPSED_COUNT).map(([value, count]) => (
          <li key={value}>
            <button
              type="button"
              aria-pressed={selected.includes(value)}
              title={`Show only ${value || '(empty)'} (Alt: exclude)`}
              onClick={(event) => toggle(value, event.altKey)}
            >
              <span>{value || '(empty)'}</span>
              {count > 0 && <span className={classes.count}>{count}</span>}
            </button>
          </li>
        ))}
      </ul>
      {values.length > COLLAPSED_COUNT && (
        <button type="button" className={classes.more} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show less' : `${values.length - COLLAPSED_COUNT} more`}
        </button>
      )}
    </section>
  );
}
