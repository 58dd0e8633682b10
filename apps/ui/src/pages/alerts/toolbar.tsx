import { ActionIcon, Button, Menu, NativeSelect, Popover, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { unique } from '@tocsin/common/collections';
import { type FormEvent, useState } from 'react';
import { formatAddress, param, type Params, parseAddress, withParams } from '../../browser/address';
import { readStored, writeStored } from '../../browser/local-storage';
import { changeParams, replaceParams } from '../../browser/use-address';
import { CloseIcon } from '../../components/icons';
import { LabelList } from '../../features/filter/label-list';
import { type Facet, listSelectedValues, withoutValues, withValueToggled } from '../../features/filter/facets';
import { parseFilterParams, withFilterParams } from '../../features/filter/filter-params';
import { formatAlertsAddress, isAboutOwner, setOwnFilter, useOwnFilter } from '../../features/filter/own-filter';
import { loadRegexEngine } from '../../features/filter/regex-engine';
import { createEqualityTerm, type FilterTerm } from '../../features/filter/term';
import { useFilter } from '../../features/filter/use-filter';
import { getLabel } from '../../live/alert-properties';
import { type AlertsView, sortings } from './alerts-view';
import classes from './alerts-page.module.css';
import type { FilteredAlerts } from './use-filtered-alerts';

interface Props {
  readonly params: Params;
  readonly view: AlertsView;
  readonly found: FilteredAlerts;
}

/** Renders the number of active critical alerts as a link to them, or nothing if there are none. */
export function CriticalCount({ found: { critical } }: Pick<Props, 'found'>) {
  const own = useOwnFilter();
  if (critical.length === 0) return null;
  const values = unique(critical.map(({ labels }) => getLabel(labels, 'severity')));
  const terms = values.reduce<readonly FilterTerm[]>(
    (all, value) => withValueToggled(all, 'severity', value, 'only'),
    withoutValues(own.terms.filter(isAboutOwner), 'severity'),
  );
  return (
    <a className={classes.critical} data-severity="critical" href={formatAlertsAddress(terms)}>
      {critical.length.toLocaleString('en')} critical
    </a>
  );
}

/** Renders the number of alerts in each state, and the labels that all listed alerts share. */
export function Counts({ params, view, found }: Props) {
  const { active, inactive, total, texts } = found;
  const others = view.terms.filter((term) => term.kind !== 'matcher' || term.matcher.name !== '@state');
  const linkTo = (state: string) =>
    formatAddress(['alerts'], withFilterParams(params, [...others, createEqualityTerm('@state', state)]));
  return (
    <>
      {/* Turn off announcements, or screen readers would read the counts nonstop during an alert storm. */}
      <span role="status" aria-live="off">
        <strong>{active.toLocaleString('en')}</strong>
        {active === total ? '' : ` of ${total.toLocaleString('en')}`} active
        {inactive.map(([state, count]) => (
          <span key={state}>
            {' · '}
            <a data-state={state} href={linkTo(state)}>
              {count.toLocaleString('en')} {state}
            </a>
          </span>
        ))}
      </span>
      <span className={classes.shared} title="Labels that all these alerts have">
        <LabelList labels={texts.shared} />
      </span>
    </>
  );
}

/** Renders the "Group and sort" menu. */
export function Arrangement({ params, view, found }: Props) {
  const grouping = param(params, 'group');
  const labelNames = found.facets.map(({ name }) => name).filter((name) => !name.startsWith('@'));
  const byLabel = (text: string, current: string): string[][] =>
    unique([...labelNames, current])
      .filter(Boolean)
      .map((name) => [name, `${text} ${name}`]);
  // `options` are `[value, text]` pairs, and `reset` holds other URL parameters to change at the same time.
  const select = (label: string, name: string, value: string, options: string[][], reset = {}) => (
    <NativeSelect
      label={label}
      mb="xs"
      value={value}
      data={options.map(([value = '', label = '']) => ({ value, label }))}
      onChange={(event) => changeParams({ ...reset, [name]: event.currentTarget.value })}
    />
  );
  const byLabels = byLabel('Group by', view.grouping.kind === 'labels' ? grouping : '');
  const groupings = [['', 'Alert groups (group_by)'], ['none', 'Not grouped'], ...byLabels];
  return (
    <Popover position="bottom-end" shadow="md" trapFocus returnFocus>
      <Popover.Target>
        <Button>Group and sort</Button>
      </Popover.Target>
      <Popover.Dropdown>
        {select('Group', 'group', grouping, groupings, { lanes: '' })}
        {select('Sort', 'sort', view.sorting, Object.entries(sortings))}
        {select('Columns', 'lanes', view.columnLabel, [['', 'List'], ...byLabel('Columns by', view.columnLabel)])}
      </Popover.Dropdown>
    </Popover>
  );
}

interface SavedView {
  readonly name: string;
  /** `#/alerts?…`. */
  readonly address: string;
}

const VIEWS_KEY = 'tocsin.views';

/** Shows a saved view, whose filter becomes the user's own. */
async function openView({ address }: SavedView): Promise<void> {
  const { params } = parseAddress(address);
  if (parseFilterParams(params).errors.length > 0) await loadRegexEngine();
  const { terms, errors } = parseFilterParams(params);
  if (errors.length === 0) setOwnFilter(terms);
  replaceParams(params);
}

/** Renders a menu of named filters with their grouping and sort order, which are stored in this browser. */
export function SavedViews({ params }: { params: Params }) {
  const [views, setViews] = useState(() => readStored<SavedView[]>(VIEWS_KEY) ?? []);
  const [name, setName] = useInputState('');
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
        <Button>{current?.name ?? 'Saved views'}</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {views.map((view) => (
          <Menu.Item
            key={view.name}
            component="div"
            onClick={() => void openView(view)}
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
            onChange={setName}
            onKeyDown={(event) => event.stopPropagation()}
          />
        </form>
      </Menu.Dropdown>
    </Menu>
  );
}

/** How many values of a label are listed before and after the user selects "more". */
const COLLAPSED_COUNT = 6;
const EXPANDED_COUNT = 60;

/** Lists the values of a label or field with their counts. Pressing a value adds it to the filter, or removes it. */
export function FacetValues({ facet: { name, values } }: { facet: Facet }) {
  const { terms, setTerms } = useFilter();
  const [isExpanded, setExpanded] = useState(false);
  const selected = listSelectedValues(terms, name);
  const limit = isExpanded ? EXPANDED_COUNT : COLLAPSED_COUNT;
  const shown = values.filter(([value], at) => at < limit || selected.includes(value));
  const title = name.replace(/^@/, '');
  const toggle = (value: string, isAlt: boolean): void =>
    setTerms(withValueToggled(terms, name, value, isAlt ? 'without' : 'only'));
  return (
    <section className={classes.facet} aria-label={`Filter by ${title}`}>
      <h3>{title}</h3>
      <ul>
        {shown.map(([value, count]) => (
          <li key={value}>
            <button
              type="button"
              aria-pressed={selected.includes(value)}
              title={`Show only ${value || '(empty)'} (Alt: exclude)`}
              onClick={(event) => toggle(value, event.altKey)}
            >
              <span className="ellipsis">{value || '(empty)'}</span>
              <span className="dimmed">{count}</span>
            </button>
          </li>
        ))}
      </ul>
      {(isExpanded || values.length > shown.length) && (
        <button type="button" className={classes.more} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show less' : `${values.length - shown.length} more`}
        </button>
      )}
    </section>
  );
}
