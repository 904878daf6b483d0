/**
 * Checks that no broker answers from old knowledge: a read that has finished without an error has
 * every acknowledged record, and brokers that are connected name the real leaders.
 */
import { Checker } from './checker-base-class.ts';

export class CurrentAnswers extends Checker {
  finishedRead(broker: number, read: readonly string[], acknowledged: readonly string[]): void {
    this.countCheck(acknowledged.length);
    const found = acknowledged.filter((value) => read.includes(value)).length;
    if (found === acknowledged.length) return;
    this.broken(
      `a read through broker ${broker} finished with ${found} of ${acknowledged.length} records`,
    );
  }

  namedLeader(broker: number, partition: string, named?: number, real?: number): void {
    this.countCheck();
    if (named === real) return;
    this.broken(
      `broker ${broker} says that ${named ?? 'nobody'} leads ${partition}, but ${real ?? 'nobody'} does`,
    );
  }
}
