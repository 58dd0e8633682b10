import { useMemo } from 'react';
import { timeParam } from '../../browser/address';
import { changeParams, navigate, useAddress } from '../../browser/use-address';
import { TimeInput } from '../../components/time-input';
import { FilterBar } from '../../filter/filter-bar';
import { parseFilterParams, withTerms } from '../../filter/filter-params';
import { isLabel, termText } from '../../filter/term';
import classes from './routing.module.css';

/** Inputs for the labels of an alert, and the time to evaluate it at. The address keeps both. */
export function AlertInput() {
  const { params } = useAddress();
  const { terms, errors } = useMemo(() => parseFilterParams(params), [params]);
  const unused = terms.filter((term) => !isLabel(term)).map(termText);
  return (
    <div className={classes.alert}>
      <FilterBar
        terms={terms}
        onChange={(next) => navigate(['routing'], withTerms(params, next), { replace: true })}
        label="Labels of the alert"
        placeholder={'alertname="DiskFull", severity="critical"'}
        errors={[...errors, ...unused.map((text) => `${text} is not a label of an alert, such as team="storage"`)]}
      />
      <TimeInput
        label="Evaluate at"
        prefix="at"
        ms={timeParam(params, 'at')}
        onChange={(ms) => changeParams({ at: ms === null ? '' : new Date(ms).toISOString() })}
      />
    </div>
  );
}
