import type { RowChange, RowKind, RowStore, RowWrite, RowWriteResult, Versioned } from '../shared-rows/row-store';
import type { StatePorts } from './state-ports';
import type { StateSwitch } from './state-switch.service';
import { SwitchedEvents } from './switched-events';
import { differencesOf, SwitchedView } from './switched-view';

/** A table of rows of the state in use. */
export class SwitchedRowStore<Row> extends SwitchedView<Versioned<Row>> implements RowStore<Row> {
  private readonly changes: SwitchedEvents<readonly RowChange<Row>[]>;

  constructor(
    private readonly kind: RowKind<Row>,
    private readonly state: StateSwitch,
    private readonly rowsOf: (ports: StatePorts) => RowStore<Row>,
  ) {
    super(() => rowsOf(state.current));
    this.changes = new SwitchedEvents(state, (ports, listener) => rowsOf(ports).onChange(listener));
    state.onSwitch((before, after) => {
      const changes = differencesOf(rowsOf(before), rowsOf(after), kind.idOf);
      if (changes.length > 0) this.changes.emit(changes);
    });
  }

  write(writes: readonly RowWrite<Row>[], maxCount?: number): Promise<RowWriteResult> {
    return this.state.runDurably(async (ports, isRepeated) =>
      isRepeated && writes.every((write) => this.isWritten(ports, write))
        ? 'written'
        : this.rowsOf(ports).write(writes, maxCount),
    );
  }

  onChange(listener: (changes: readonly RowChange<Row>[]) => void): void {
    this.changes.listen(listener);
  }

  private isWritten(ports: StatePorts, write: RowWrite<Row>): boolean {
    const { idOf, changedAtMs } = this.kind;
    if (write.kind === 'delete') return this.rowsOf(ports).get(write.id) === undefined;
    const known = this.rowsOf(ports).get(idOf(write.row));
    return known !== undefined && changedAtMs(known) === changedAtMs(write.row);
  }
}
