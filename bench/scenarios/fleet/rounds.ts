/** Measures all systems at each rate, in alternating rounds. */
import { messageOf } from '../../../src/base/error-message.ts';
import { formatNumber } from '../../compare/format.ts';
import { takeTurns } from '../../support/rounds.ts';
import { isBehind, type Sample } from './plan.ts';

/** A system that starts a rate with this many rounds behind skips its rest, and the higher rates. */
const BEHIND_ROUNDS = 3;

export interface System {
  readonly name: string;
  readonly isSynced: boolean;
  measure(rate: number, measureMs: number): Promise<Sample>;
}

/** One system at one rate. */
export interface Row extends Pick<System, 'name' | 'isSynced'> {
  readonly rate: number;
  /** By round. */
  readonly samples: Sample[];
  failure?: string;
}

export interface Plan {
  /** Ascending. */
  readonly rates: readonly number[];
  readonly rounds: number;
  readonly seconds: number;
}

export function titleOf({ name, isSynced }: Pick<System, 'name' | 'isSynced'>): string {
  return isSynced ? name : `${name} without syncs`;
}

export async function measureAll(
  systems: readonly System[],
  { rates, rounds, seconds }: Plan,
  log: (line: string) => void,
): Promise<Row[]> {
  const rows: Row[] = [];
  const ended = new Set<System>();
  for (const rate of rates) {
    const turns = systems.map((system) => {
      const row: Row = { name: system.name, isSynced: system.isSynced, rate, samples: [] };
      rows.push(row);
      return { system, row };
    });
    await takeTurns(turns, { rounds }, async ({ system, row }, round) => {
      if (ended.has(system)) return;
      const title = `${rate}/s, round ${round + 1}, ${titleOf(system)}`;
      const { samples } = row;
      try {
        samples.push(await system.measure(rate, seconds * 1000));
        log(`${title}: ${showSample(samples.at(-1)!)}`);
      } catch (error) {
        row.failure = messageOf(error);
        log(`${title}: ${row.failure}`);
      }
      const isOverloaded =
        samples.length === BEHIND_ROUNDS && samples.every((sample) => isBehind(rate, sample));
      if (isOverloaded || row.failure !== undefined) ended.add(system);
    });
  }
  return rows;
}

function showSample(sample: Sample): string {
  const show = (name: keyof Sample): string => formatNumber(sample[name]);
  return (
    `reached ${show('reachedRate')}/s, p50 ${show('p50Ms')} ms, p99 ${show('p99Ms')} ms; ` +
    `cores: servers ${show('serverCores')}, clients ${show('clientCores')}, others ${show('otherCores')}`
  );
}
