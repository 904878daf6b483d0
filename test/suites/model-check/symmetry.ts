/**
 * The model checker treats states that differ only in their server ids as one state. To detect
 * them, it renumbers the servers into a canonical order. This module lists the renumberings that it
 * has to try.
 */
import type { Renaming } from './server-text.ts';

/**
 * One way to renumber the servers. `order[0]` is the index of the server that becomes server 1,
 * `order[1]` is the index of the server that becomes server 2, and so on.
 */
interface Reordering {
  readonly order: readonly number[];
  readonly renaming: Renaming;
}

export interface Renamings {
  /**
   * Returns a renaming that hides the real server ids, so that the states of different servers can
   * be compared. The server at `index` gets id 1, which stands for "this server". All other servers
   * share id 2, which stands for "some other server".
   */
  othersOf(index: number): Renaming;
  /**
   * Returns every way to renumber the servers so that they are in ascending order of signature. A
   * signature is a number that describes a server's state without its id. Servers with equal
   * signatures can come in any order, so there can be several results.
   */
  sorting(signatures: readonly number[]): readonly Reordering[];
}

/**
 * Enumerates the permutations of the server ids. If the servers are not interchangeable (`areAlike`
 * is false), the only permutation is the one that changes nothing.
 */
export function renamings(servers: number, areAlike: boolean): Renamings {
  const indexes = Array.from({ length: servers }, (_, i) => i);
  const others = indexes.map((index) => ({
    index,
    ids: [0, ...indexes.map((other) => (other === index ? 1 : 2))],
  }));
  const all = (areAlike ? permutations(indexes) : [indexes]).map((order, i) => {
    const ids = [0, ...indexes.map((index) => order.indexOf(index) + 1)];
    return { order, renaming: { index: servers + i, ids } };
  });
  const known = new Map<number, readonly Reordering[]>();
  return {
    othersOf: (index) => others[index]!,
    sorting: (signatures) => {
      if (!areAlike) return all;
      const ranks = signatures.map((one) => signatures.filter((other) => other < one).length);
      const key = ranks.reduce((sum, rank) => sum * servers + rank, 0);
      let found = known.get(key);
      if (found === undefined) {
        found = all.filter(({ order }) => isSorted(order.map((index) => ranks[index]!)));
        known.set(key, found);
      }
      return found;
    },
  };
}

function isSorted(numbers: readonly number[]): boolean {
  return numbers.every((number, i) => i === 0 || numbers[i - 1]! <= number);
}

function permutations(items: readonly number[]): number[][] {
  if (items.length <= 1) return [[...items]];
  return items.flatMap((item) =>
    permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
  );
}
