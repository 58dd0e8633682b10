import { ActionIcon, Button, Menu, NativeSelect, TextInput } from '@mantine/core';
import { type FormEvent, useState } from 'react';
import { formatAddress, type Params, parseAddress, withParams } from '../../browser/address';
import { readStored, writeStored } from '../../browser/local-storage.client';
import { CloseIcon } from '../../components/icons';
import { plural } from '../../components/texts';
import { type Facet, selectedValues, withValueToggled } from '../../filter/facets';
import { withTerms } from '../../filter/filter-params';
import { equalTerm, type Term } from '../../filter/term';
import { type AlertsView, groupingParam, type Sorting, sortings } from './alerts-view';
import classes from './toolbar.module.css';
import type { FilteredAlerts } from './use-filtered-alerts';

interface Props {
  readonly params: Params;
  readonly view: AlertsView;
  readonly found: FilteredAlerts;
  readonly onChange: (params: Params) => void;
}

/** Numbers of alerts; grouping, sorting, columns and saved views. */
export function Toolbar({ params, view, found, onChange }: Props) {
  const { alerts, sections, facets, active, acknowledged, total } = found;
  const suppressed = alerts.length - active - acknowledged;
  const grouping = groupingParam(view.grouping);
  const labelNames = facets.map(({ name }) => name).filter((name) => !name.startsWith('@'));
  const groupNames = new Set([...labelNames, ...(view.grouping.kind === 'labels' ? [grouping] : [])]);
  const columnNames = new Set([...labelNames, ...(view.columnLabel === '' ? [] : [view.columnLabel])]);
  const linkTo = (state: string): string => {
    const others = view.terms.filter((term) => term.kind !== 'matcher' || term.matcher.name !== '@state');
    return formatAddress(['alerts'], withTerms(params, [...others, equalTerm('@state', state)]));
  };
  return (
    <div className={classes.bar}>
      {/* In a storm, screen readers would read the numbers without end. */}
      <p className={classes.counts} role="status" aria-live="off">
        <strong>{active}</strong>
        {active === total ? '' : ` of ${total}`} active {plural(total, 'alert')}
        {acknowledged > 0 && (
          <>
            {' · '}
            <a className={classes.acknowledged} href={linkTo('acknowledged')}>
              {acknowledged} acknowledged
            </a>
          </>
        )}
        {suppressed > 0 && (
          <>
            {' · '}
            <a className={classes.suppressed} href={linkTo('suppressed')}>
              {suppressed} suppressed
            </a>
          </>
        )}
        {view.grouping.kind !== 'none' && view.columnLabel === '' && (
          <span className={classes.groupCount}>{` · ${sections.length} ${plural(sections.length, 'group')}`}</span>
        )}
      </p>
      <div className={classes.selects}>
        <NativeSelect
          size="xs"
          aria-label="Group"
          value={grouping}
          data={[
            { value: '', label: 'Alert groups (group_by)' },
            { value: 'none', label: 'Not grouped' },
            ...[...groupNames].map((name) => ({ value: name, label: `Group by ${name}` })),
          ]}
          onChange={(event) => onChange(withParams(params, { group: event.currentTarget.value, lanes: '' }))}
        />
        <NativeSelect
          size="xs"
          aria-label="Sort"
          value={view.sorting}
          data={(Object.keys(sortings) as Sorting[]).map((value) => ({ value, label: sortings[value] }))}
          onChange={(event) => onChange(withParams(params, { sort: event.currentTarget.value }))}
        />
        <NativeSelect
          size="xs"
          className={classes.columns ?? ''}
          aria-label="Columns"
          value={view.columnLabel}
          data={[
            { value: '', label: 'List' },
            ...[...columnNames].map((name) => ({ value: name, label: `Columns by ${name}` })),
          ]}
          onChange={(event) => onChange(withParams(params, { lanes: event.currentTarget.value }))}
        />
      </div>
      <SavedViews params={params} onChange={onChange} />
    </div>
  );
}

interface SavedView {
  readonly name: string;
  /** `#/alerts?…`. */
  readonly address: string;
}

const VIEWS_KEY = 'tocsin.views';

/** A menu of named filters with their grouping and sorting, stored in this browser. */
function SavedViews({ params, onChange }: { params: Params; onChange: (params: Params) => void }) {
  const [views, setViews] = useState(() => readStored<SavedView[]>(VIEWS_KEY) ?? []);
  const [name, setName] = useState('');
  const address = formatAddress(['alerts'], withParams(params, { alert: '', why: '' }));
  const current = views.find((view) => view.address === address);

  const save = (next: SavedView[]): void => {
    setViews(next);
    writeStored(VIEWS_KEY, next);
  };
  const saveCurrent = (event: FormEvent): void => {
    event.preventDefault();
    if (name.trim() === '') return;
    save([...views.filter((view) => view.name !== name.trim()), { name: name.trim(), address }]);
    setName('');
  };
  return (
    <Menu position="bottom-end" width={260} trapFocus>
      <Menu.Target>
        <Button variant="default" size="xs">
          {current?.name ?? 'Saved views'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {views.map((view) => (
          <Menu.Item
            key={view.name}
            component="div"
            onClick={() => onChange(parseAddress(view.address).params)}
            rightSection={
              <ActionIcon
                size="sm"
                aria-label={`Delete ${view.name}`}
                onClick={(event) => {
                  event.stopPropagation();
                  save(views.filter((other) => other !== view));
                }}
              >
                <CloseIcon />
              </ActionIcon>
            }
          >
            {view.name}
          </Menu.Item>
        ))}
        <form onSubmit={saveCurrent} style={{ padding: '0.4rem' }}>
          <TextInput
            size="xs"
            label="Save current view as"
            placeholder="My team, critical"
            value={name}
            onChange={(event) => setName(event.currentTarget.value)}
            onKeyDown={(event) => event.stopPropagation()}
          />
        </form>
      </Menu.Dropdown>
    </Menu>
  );
}

interface FacetsProps {
  readonly facets: readonly Facet[];
  readonly terms: readonly Term[];
  readonly onChange: (terms: readonly Term[]) => void;
}

/** Number of values without and with "more". */
const COLLAPSED_COUNT = 6;
const EXPANDED_COUNT = 60;

/** Labels of the listed alerts with the number of active alerts for each value. Several values of a label can be selected. */
export function Facets({ facets, terms, onChange }: FacetsProps) {
  return (
    <div className={classes.facets}>
      {facets.map((facet) => (
        <FacetValues key={facet.name} facet={facet} terms={terms} onChange={onChange} />
      ))}
    </div>
  );
}

function FacetValues({ facet: { name, values }, terms, onChange }: { facet: Facet } & Omit<FacetsProps, 'facets'>) {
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
