import { Kbd } from '@mantine/core';
import { formatQueryAddress } from '../../browser/address';
import { addRecent, readRecent } from '../../browser/local-storage';
import { Item, Row, Rows } from '../../components/card';
import { Panel, PanelSection } from '../../components/screen';
import classes from './query.module.css';

const RECENT_KEY = 'tocsin.queries';
const MAX_RECENT = 6;

const EXAMPLES = [
  ['up == 0', 'Targets that are down'],
  ['ALERTS{alertstate="firing"}', 'Firing alerts'],
  ['topk(10, scrape_duration_seconds)', 'The slowest targets'],
  ['topk(10, scrape_samples_scraped)', 'The targets with the most series'],
] as const;

/** Stores an expression among this browser's recent queries. */
export function rememberQuery(expr: string): void {
  addRecent(RECENT_KEY, expr, MAX_RECENT);
}

/** Renders the recent queries other than `current`, some examples, and how to use the editor and the graph. */
export function QueryPanel({ current }: { current: string }) {
  const recent = readRecent(RECENT_KEY).filter((expr) => expr !== current);
  const renderRow = (expr: string, detail?: string) => (
    <Row key={expr}>
      <Item title={<code className={classes.example}>{expr}</code>} detail={detail} href={formatQueryAddress(expr)} />
    </Row>
  );
  return (
    <Panel title="Queries">
      {recent.length > 0 && (
        <PanelSection title="Recent">
          <Rows isTight>{recent.map((expr) => renderRow(expr))}</Rows>
        </PanelSection>
      )}
      <PanelSection title="Examples">
        <Rows>{EXAMPLES.map(([expr, detail]) => renderRow(expr, detail))}</Rows>
      </PanelSection>
      <div className={`for-desktop ${classes.tips}`}>
        <Kbd>Enter</Kbd> runs the expression, and <Kbd>Shift</Kbd> <Kbd>Enter</Kbd> adds a line. Drag across the graph
        to zoom in.
      </div>
    </Panel>
  );
}
