/**
 * The states that the model checker has visited. A new state is skipped if a visited state covers
 * it. State A covers state B if they are identical, except that A may have additional messages in
 * the servers' inboxes. States are compared exactly, not by hash.
 */
import type { CanonicalForm } from './canonical.ts';
import type { Sites } from './sites.ts';

interface Seen {
  readonly sites: readonly number[];
  readonly record: number;
}

export class Covered {
  private readonly sites: Sites;
  /**
   * If true, a state is skipped only if an identical state has been visited. If false, it is also
   * skipped if a visited state differs from it only by having more messages in the inboxes.
   */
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
   * Adds a state, and returns the indexes of the earlier states that it covers. If an earlier state
   * already covers the new state, adds nothing and returns undefined. `record` is the new state's
   * index in the search.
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
