import { tocsin } from '@tocsin/cli/testing/fake-server';
import { TempDirectory } from '../../support/temp-directory';

/** What a Prometheus knows that scrapes every minute. */
export class ScrapedMinutes {
  /** By series: a value for each minute, as in a test of rules. */
  private readonly series = new Map<string, string[]>();
  private minutes = 0;

  constructor(private readonly job: string) {}

  /** Adds a minute. `pages` holds each instance's scrape response, or null if the instance is down. */
  add(pages: Readonly<Record<string, string | null>>): void {
    for (const [instance, page] of Object.entries(pages)) {
      const target = `job="${this.job}", instance="${instance}"`;
      this.set(`up{${target}}`, page === null ? '0' : '1');
      for (const [, name, labels, value] of (page ?? '').matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
        this.set(`${name}{${target}${labels === undefined ? '' : `, ${labels}`}}`, value ?? '');
      }
    }
    this.minutes++;
  }

  /** Returns the output of `tocsin test rules`. It contains `SUCCESS` if exactly these alerts fire in the last minute. */
  async test(ruleFile: string, alerts: readonly string[]): Promise<string> {
    const samples = alerts.map((alertname) => ({ labels: `{alertname="${alertname}"}`, value: 1 }));
    const expr = 'group by (alertname) (ALERTS{alertstate="firing"})';
    const test = {
      interval: '1m',
      input_series: Array.from(this.series, ([series, values]) => ({ series, values: this.filled(values).join(' ') })),
      promql_expr_test: [{ eval_time: `${this.minutes - 1}m`, expr, exp_samples: samples }],
    };
    const directory = new TempDirectory();
    try {
      const file = directory.write('test.yml', JSON.stringify({ rule_files: [ruleFile], tests: [test] }));
      const { out, err } = await tocsin('test', 'rules', file);
      return out + err;
    } finally {
      await directory.stop();
    }
  }

  private set(series: string, value: string): void {
    const values = this.series.get(series) ?? [];
    this.series.set(series, this.filled(values, this.minutes).concat(value));
  }

  /** A series that is missing ends, as in Prometheus. */
  private filled(values: readonly string[], length = this.minutes): string[] {
    const missing = values.length === 0 ? '_' : 'stale';
    return [...values, ...Array.from({ length: length - values.length }, () => missing)];
  }
}
