/**
 * No two members of a group are told that they have a partition in the same epoch or generation, whoever coordinates and
 * however often the group changes its protocol. A static member counts by its instance id. Looks at every assignment that a
 * broker answers, also if the answer is then lost.
 */
import { Checker } from '../checker.ts';

export class OneOwnerPerEpoch extends Checker {
  private readonly owners = new Map<string, string>();

  assigned(owner: string, epoch: number, partitions: readonly string[]): void {
    this.looked(partitions.length);
    for (const partition of partitions) {
      const key = `${partition} in epoch ${epoch}`;
      const before = this.owners.get(key) ?? owner;
      if (before !== owner) this.broken(`${before} and ${owner} have ${key}`);
      this.owners.set(key, owner);
    }
  }
}
