/** What a restore does about damage: it either skips the range, or leaves the topic incomplete. */
import { countOf } from '../../base/format-units.ts';
import { CliError } from '../cli-error.ts';
import type { DamageHandler } from './partition-reader.ts';

class PartitionDamaged extends Error {}

export class DamageReport {
  private readonly skipsDamaged: boolean;
  private readonly warn: (sentence: string) => void;
  private readonly sentences = new Set<string>();

  constructor(skipsDamaged: boolean, warn: (sentence: string) => void) {
    this.skipsDamaged = skipsDamaged;
    this.warn = warn;
  }

  get rangeCount(): number {
    return this.sentences.size;
  }

  /**
   * Runs `work` on one partition, and returns false if damage has stopped it. Each range is printed
   * before it is skipped, because a resumed restore does not come across it again.
   */
  async tolerate(
    partition: string,
    work: (onDamage: DamageHandler) => Promise<void>,
  ): Promise<boolean> {
    try {
      await work(({ from, to, reason }) => {
        const offsets = to === undefined ? 'all offsets' : `offsets ${from} to ${to - 1}`;
        const verb = this.skipsDamaged ? 'Skipping' : 'Cannot restore';
        const sentence = `${verb} ${offsets} of ${partition}: ${reason}.`;
        if (!this.sentences.has(sentence)) this.warn(sentence);
        this.sentences.add(sentence);
        if (!this.skipsDamaged) throw new PartitionDamaged();
      });
      return true;
    } catch (error) {
      if (error instanceof PartitionDamaged) return false;
      throw error;
    }
  }

  incomplete(topics: readonly string[]): CliError {
    const [first] = this.sentences;
    return new CliError(
      `The archive is damaged, so ${countOf(topics.length, 'topic')} cannot be completed: ${topics.join(', ')}. Everything else is restored. ${first}`,
      'put the objects back and run the command again, or add --skip-damaged.',
    );
  }
}
