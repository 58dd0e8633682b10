// A generated company with many teams. Names, pods, and values vary, so that its data compresses like real data.
import { capitalize } from '@tocsin/common/text';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { createLabels } from '@tocsin/labels/label-set';
import { randomFrom } from '../../support/random';

/** The number of teams at full size. */
export const COMPANY_TEAMS = 300;

export const GROUPS_PER_TEAM = 10;

/** One in this many groups pages a person. The others go to a chat channel. */
const GROUPS_PER_PAGING_GROUP = 143;

export type CompanyGroup = ReturnType<Company['createGroup']>;
export type CompanyAlert = ReturnType<Company['createAlert']>;

/** Generates the teams, alert groups, alerts, and silences of a company. The same size gives the same company. */
export class Company {
  readonly random = randomFrom(1);
  readonly teams: readonly string[];
  readonly groups: readonly CompanyGroup[];
  private readonly vocabulary = Array.from({ length: 3_000 }, () => this.createWord());
  private readonly rules = Array.from({ length: 1_500 }, () => ({
    name: this.pickWords(3).map(capitalize).join(''),
    text: this.pickWords(11).join(' '),
    metric: this.pickWords(4).join('_'),
  }));

  constructor(teamCount = COMPANY_TEAMS) {
    this.teams = Array.from({ length: teamCount }, (_, index) => `${this.createWord()}${index}`);
    this.groups = this.teams
      .flatMap((team) => Array<string>(GROUPS_PER_TEAM).fill(team))
      .map((team, index) => this.createGroup(team, index % GROUPS_PER_PAGING_GROUP === 0));
  }

  createGroup(team: string, isPaging: boolean) {
    const cluster = `${this.pick(['eu', 'us', 'ap'])}-${this.random.integer(0, 3)}`;
    const service = `${this.pick(this.vocabulary)}-${this.pick(this.vocabulary)}`;
    return { team, cluster, service, rule: this.pick(this.rules, 2), isPaging };
  }

  /** Returns an alert of a new pod. */
  createAlert({ team, cluster, service, rule }: CompanyGroup, startsAtMs: number) {
    const pod = `${service}-${this.createHex(10)}-${this.random.integer(0, 6e7).toString(36)}`;
    const instance = `10.${Array.from({ length: 3 }, () => this.random.integer(0, 255)).join('.')}:8080`;
    const place = {
      team,
      namespace: `${team}-prod`,
      service,
      env: 'prod',
      cluster,
      job: `${team}/${service}`,
      pod,
      instance,
    };
    const labels = createLabels(Object.entries({ alertname: rule.name, severity: 'warning', ...place }));
    const annotations = {
      summary: `${rule.name} on ${pod}`,
      description: `${pod} ${rule.text} ${(this.drawShare() * 100).toFixed(3)}`,
      runbook_url: `https://runbooks.example.com/${team}/${rule.name}`,
    };
    const query = encodeURIComponent(`${rule.metric}{team="${team}"} > 0.9`);
    const generatorURL = `http://prometheus.${cluster}.example.com/graph?g0.expr=${query}&g0.tab=1`;
    return { fingerprint: fingerprint(labels), labels, annotations, startsAtMs, generatorURL };
  }

  /** Returns the silence of a deployment. */
  createSilence() {
    const { team, service } = this.pick(this.groups);
    const id = [8, 4, 4, 4, 12].map((digits) => this.createHex(digits)).join('-');
    const matchers = `{namespace="${team}-prod",pod=~"${service}-${this.createHex(4)}.*"}`;
    return { id, matchers, createdBy: 'deploy-bot', comment: this.pickWords(3).join(' ') };
  }

  createHex(digits: number): string {
    return Array.from({ length: digits }, () => this.random.integer(0, 15).toString(16)).join('');
  }

  /** Returns a random item. With a higher `skew`, the first ones are more likely. */
  pick<Item>(items: ArrayLike<Item>, skew = 1): Item {
    return items[Math.floor(this.drawShare() ** skew * items.length)]!;
  }

  private drawShare(): number {
    return this.random.integer(0, 999_999) / 1e6;
  }

  private pickWords(count: number): string[] {
    return Array.from({ length: count }, () => this.pick(this.vocabulary, 3));
  }

  private createWord(): string {
    // cspell:disable-next-line
    const createSyllable = () => this.pick('bcdfghklmnprstv') + this.pick('aeiou');
    return Array.from({ length: this.random.integer(2, 4) }, createSyllable).join('');
  }
}
