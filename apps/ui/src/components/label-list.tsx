import type { Labels } from '@tocsin/labels/label-set';
import classes from './label-list.module.css';

interface Props {
  readonly labels: Labels;
  /** Names of labels to leave out. */
  readonly without?: readonly string[];
  /** Makes each label a button; `isAlt`: it was pressed with the Alt key. */
  readonly onPress?: (name: string, value: string, isAlt: boolean) => void;
}

export function LabelList({ labels, without = [], onPress }: Props) {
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
        return onPress === undefined ? (
          <span key={name} className={classes.label}>
            {text}
          </span>
        ) : (
          <button
            key={name}
            type="button"
            className={classes.label}
            title={`Filter by ${name}="${value}" (Alt: exclude)`}
            onClick={(event) => onPress(name, value, event.altKey)}
          >
            {text}
          </button>
        );
      })}
    </span>
  );
}
