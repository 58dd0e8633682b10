import type { Labels } from '@tocsin/api/labels';
import { createEqualityTerm, type FilterTerm } from './term';
import classes from './label-list.module.css';

interface Props {
  readonly labels: Labels;
  /** The names of labels to omit. */
  readonly without?: readonly string[];
  /** Makes each label a button that filters by it, or excludes it if the user holds the Alt key. */
  readonly onFilter?: (term: FilterTerm) => void;
}

/** Renders labels as chips, or nothing if there are none. */
export function LabelList({ labels, without = [], onFilter }: Props) {
  const names = Object.keys(labels).filter((name) => !without.includes(name));
  if (names.length === 0) return null;
  return (
    <span className={classes.list}>
      {names.map((name) => {
        const value = labels[name] ?? '';
        const text = (
          <>
            <span className={classes.name}>{name}</span>
            <span className={classes.value}>{value === '' ? '(empty)' : value}</span>
          </>
        );
        return onFilter === undefined ? (
          <span key={name} className={classes.label}>
            {text}
          </span>
        ) : (
          <button
            key={name}
            type="button"
            className={classes.label}
            title={`Filter by ${name}="${value}" (Alt: exclude)`}
            onClick={(event) => onFilter(createEqualityTerm(name, value, event.altKey ? '!=' : '='))}
          >
            {text}
          </button>
        );
      })}
    </span>
  );
}

const METRIC_NAME = '__name__';

/** Renders the metric name and labels of a series, except for the labels named in `without`. */
export function SeriesLabels({ labels, without = [] }: Omit<Props, 'onFilter'>) {
  const name = without.includes(METRIC_NAME) ? undefined : labels[METRIC_NAME];
  const hasLabels = Object.keys(labels).some((one) => !without.includes(one));
  return (
    <span className={classes.series}>
      {name !== undefined && <strong>{name}</strong>}
      <LabelList labels={labels} without={[METRIC_NAME, ...without]} />
      {!hasLabels && <span className="small-print">no labels</span>}
    </span>
  );
}
