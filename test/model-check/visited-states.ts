/**
 * The states that the model checker has visited. A state is left out if another state covers it.
 * State A covers state B if every message in B's inboxes is also in the same inbox in A, and the
 * two states are otherwise identical. States are compared exactly, not by hash.
 */
import type { CanonicalForm } from './canonical.ts';
import type { Sites } from './sites.ts';

interface Seen {
  readonly sites: readonly number[];
  readonly record: number;
}

export class Covered {
  private readonly sites: Sites;
  /** If true, only equal states subsume each other. */
  private readonly isPlain: boolean;
  private readonly seen = new Map<string, Seen[]>();
  /**
   * The distinct states that were visited, if the messages in the servers' inboxes are ignored.
   * Only used to report a count.
   */
  readonly kernels = new Set<string>();

  constructor(sites: Sites, isPlain: boolean) {
    this.sites = sites;
    this.isPlain = isPlain;
  }

  /**
   * Adds a state, whose index in the search is `record`. If an earlier state subsumes the new one,
   * adds nothing and returns undefined. Otherwise returns the indexes of the earlier states that
   * the new one subsumes.
   */
  add(form: CanonicalForm, budget: number, record: number): readonly number[] | undefined {
    const { locals, history, sites } = form;
    const kernel = `${locals.join()} ${history} ${budget}`;
    this.kernels.add(kernel);
    const key = this.isPlain ? `${kernel} ${sites.join()}` : kernel;
    const alike = this.seen.get(key) ?? [];
    if (alike.some((other) => this.covers(other.sites, sites))) return undefined;
    const [below, beside] = [[] as Seen[], [] as Seen[]];
    for (const other of alike) (this.covers(sites, other.sites) ? below : beside).push(other);
    beside.push({ sites, record });
    this.seen.set(key, beside);
    return below.map((other) => other.record);
  }

  private covers(more: readonly number[], less: readonly number[]): boolean {
    for (const [i, code] of less.entries()) if (!this.sites.hasAllOf(more[i]!, code)) return false;
    return true;
  }
}
