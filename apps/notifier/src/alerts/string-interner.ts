import type { Labels } from '@tocsin/labels/label-set';

/** With more texts the interner starts over. Texts it has forgotten may then be in memory twice. */
const MAX_TEXTS = 50_000;

/** Longer texts, such as descriptions with values, are rarely equal. */
const MAX_LENGTH = 120;

/** After this many different values of a label it is clear whether they repeat: those of `job` do, those of `pod` do
 *  not. */
const SAMPLE_SIZE = 1_000;

interface LabelValues {
  readonly texts: Map<string, string>;
  /** How often a text was found. */
  hits: number;
}

/** Replaces equal strings by one object, to save memory: 100 000 alerts have a few thousand different label values. */
export class StringInterner {
  /** By label name. Null: its values rarely repeat, so they are not interned. */
  private known = new Map<string, LabelValues | null>();
  private size = 0;

  /** Texts of different labels are not compared. */
  text(text: string, label = ''): string {
    if (text.length > MAX_LENGTH) return text;
    let known = this.known.get(label);
    if (known === null) return text;
    if (known === undefined) this.known.set(label, (known = { texts: new Map(), hits: 0 }));
    const same = known.texts.get(text);
    if (same !== undefined) {
      known.hits++;
      return same;
    }
    known.texts.set(text, text);
    if (known.texts.size === SAMPLE_SIZE && known.hits < SAMPLE_SIZE) this.known.set(label, null);
    if (++this.size === MAX_TEXTS) this.startOver();
    return text;
  }

  labels(labels: Labels): Labels {
    const interned: Record<string, string> = { ...labels };
    // Only existing own keys are assigned, so names like `__proto__` are safe.
    for (const name of Object.keys(interned)) interned[name] = this.text(interned[name]!, name);
    return interned;
  }

  private startOver(): void {
    this.known = new Map();
    this.size = 0;
  }
}
