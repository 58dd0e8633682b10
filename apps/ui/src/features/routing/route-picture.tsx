import type { RouteNearMiss } from '@tocsin/api/explanation';
import type { Receiver } from '@tocsin/api/receivers';
import { formatCount } from '@tocsin/common/format-count';
import { useState } from 'react';
import { CheckIcon, ChevronIcon } from '../../components/icons';
import { describeRoutes } from '../explain/evaluated-route';
import { formatFilterAddress } from '../filter/filter-params';
import { ReceiverIcon } from '../receivers/receiver-parts';
import { describeFirstPaged } from '../receivers/receiver-status';
import { describeChildren, foldSiblings, type RouteNode, splitDifference } from './route-nodes';
import classes from './route-picture.module.css';
import { useReceiversByName } from './routes';
import { listRouteSettings } from './routing';

/** A deeper tree is indented, because its columns wouldn't fit. */
const MAX_COLUMN_LEVELS = 2;
/** How many folded siblings appear at a time. */
const REVEALED_ROUTES = 20;

interface Props {
  readonly root: RouteNode;
  /** Whether routes that aren't notable start folded. */
  readonly isFolded: boolean;
  /** Whether the user has tested labels or searched, so that even the first siblings start folded. */
  readonly isFocused: boolean;
}

/** Draws the routing tree. The tested path is blue, routes that deliver are filled, and near misses are yellow. */
export function RoutePicture({ root, isFolded, isFocused }: Props) {
  const view = { isFolded, isFocused, isTested: root.result !== null, receiversByName: useReceiversByName() };
  return (
    <div className={classes.picture}>
      <ul className={classes.tree} data-columns={root.below.levels <= MAX_COLUMN_LEVELS}>
        <Branch node={root} view={view} />
      </ul>
    </div>
  );
}

interface View extends Omit<Props, 'root'> {
  readonly isTested: boolean;
  readonly receiversByName: ReadonlyMap<string, Receiver>;
}

interface BranchProps {
  readonly node: RouteNode;
  readonly view: View;
}

function Branch({ node, view }: BranchProps) {
  const { parent, children, result } = node;
  const [isToggledOpen, setToggledOpen] = useState<boolean | null>(null);
  const isFoldable = view.isFolded && parent !== null && children.length > 0;
  const opensByItself = view.isFocused && (result?.outcome === 'matched' || children.some((child) => child.isNotable));
  const isOpen = !isFoldable || (isToggledOpen ?? opensByItself);
  return (
    <li data-route={view.isTested ? classify(node) : undefined}>
      <div className={classes.route} data-notifies={result?.notifies || undefined} data-found={node.isFound}>
        <RouteText node={node} view={view} />
        {isFoldable && (
          <button type="button" className={classes.fold} aria-expanded={isOpen} onClick={() => setToggledOpen(!isOpen)}>
            <ChevronIcon />
            {describeChildren(node)}
          </button>
        )}
        {result?.nearMiss && (
          <p className={classes.why}>
            You have <ActualLabel nearMiss={result.nearMiss} />: {result.nearMiss.reason}.
          </p>
        )}
        {result?.wouldMatch && <p className={classes.why}>This route would match, but an earlier one wins.</p>}
      </div>
      {isOpen && children.length > 0 && <Children node={node} view={view} />}
    </li>
  );
}

function classify({ result }: RouteNode): 'match' | 'near' | 'miss' | 'skipped' {
  if (result?.outcome === 'matched') return 'match';
  if (result?.nearMiss !== undefined) return 'near';
  return result?.outcome === 'not matched' ? 'miss' : 'skipped';
}

function Children({ node: { children, parent, result }, view }: BranchProps) {
  const [revealedStarts, setRevealedStarts] = useState<readonly number[]>([]);
  // A route that the user has opened by hand must not show just another fold.
  const showsFirst =
    !view.isFocused || (parent !== null && result?.outcome !== 'matched' && !children.some((child) => child.isNotable));
  const starts = showsFirst ? [0, ...revealedStarts] : revealedStarts;
  const isRevealed = (index: number): boolean =>
    !view.isFolded || starts.some((start) => index >= start && index < start + REVEALED_ROUTES);
  const renderFold = (run: readonly RouteNode[]) => {
    const start = children.findIndex((child) => child === run[0]);
    const results = run.flatMap((hidden) => hidden.result ?? []);
    // Key the fold by its end, which stays the same when routes are revealed, so that the button keeps the focus.
    return (
      <li key={`fold ${start + run.length}`}>
        <button type="button" className={classes.others} onClick={() => setRevealedStarts([...revealedStarts, start])}>
          {results.length > 0 ? describeRoutes(results) : `${run.length.toLocaleString('en')} more routes`}
        </button>
      </li>
    );
  };
  return (
    <ol>
      {foldSiblings(children, isRevealed).map((entry) =>
        Array.isArray(entry) ? renderFold(entry) : <Branch key={entry.route.id} node={entry} view={view} />,
      )}
    </ol>
  );
}

const OUTCOME_TEXTS = { match: 'match', near: 'near miss', miss: 'no match', skipped: 'not evaluated' } as const;

function RouteText({ node, view }: BranchProps) {
  const { route, parent, result, alerts } = node;
  const receiver = view.receiversByName.get(route.receiver);
  const paged = receiver ? describeFirstPaged(receiver) : '';
  const matchers = result?.matchers ?? route.matchers.map((matcher) => ({ matcher, matches: null }));
  const settings = listRouteSettings(route, parent);
  const outcome = classify(node);
  return (
    <>
      <p>
        <span className={classes.matchers}>
          {matchers.length === 0 && <b>{parent === null ? 'Default route' : 'Any alert'}</b>}
          {matchers.map(({ matcher, matches }, index) => (
            <code key={index} data-matches={matchers.length > 1 ? matches : undefined}>
              {matcher}
            </code>
          ))}
        </span>
        {view.isTested && parent !== null && (
          <small className={classes.outcome}>
            {outcome === 'match' && <CheckIcon />}
            {OUTCOME_TEXTS[outcome]}
          </small>
        )}
        {!view.isTested && alerts > 0 && (
          <a className={classes.alerts} href={formatFilterAddress('alerts', { '@route': route.id })}>
            {formatCount(alerts, 'alert')}
          </a>
        )}
      </p>
      <p>
        <ReceiverIcon receiver={receiver} />
        <span className={classes.receiver}>{route.receiver}</span>
        {route.isMutedByTime && <small className={classes.muted}>muted now</small>}
        {!route.isMutedByTime && paged !== '' && <small>pages {paged}</small>}
      </p>
      {settings.length > 0 && (
        <p className={classes.settings} data-root={parent === null}>
          {settings.map((setting) => (
            <span key={setting}>{setting}</span>
          ))}
        </p>
      )}
    </>
  );
}

/** Renders the alert's label that nearly matches, with the difference marked. */
export function ActualLabel({ nearMiss: { actual, expected } }: { nearMiss: RouteNearMiss }) {
  const mark = (text: string, wanted: string | undefined) => {
    const [before, different, after] = splitDifference(text, wanted ?? text);
    return (
      <>
        {before}
        {different !== '' && <mark className={classes.difference}>{different}</mark>}
        {after}
      </>
    );
  };
  return (
    <code>
      {mark(actual.name, expected?.name)}="{mark(actual.value, expected?.value)}"
    </code>
  );
}
