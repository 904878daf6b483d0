/**
 * Builds unique record values. Each value names its producer and is sent only once per simulation
 * run, so a record can be identified by its value.
 */
import type { Origin } from '../checkers/no-duplicate.ts';
import type { SimRandom } from '../sim-random.ts';

const PADDING_BYTES_MAX = 200;

/**
 * Builds a value such as `2-17-0-xxxx`, which is record 0 of the 17th send of writer 2. These
 * writers do not retry, so some of their sends may be missing from the log.
 */
export function rawValue(writer: number, send: number, at: number, random: SimRandom): string {
  return `${writer}-${send}-${at}-${padding(random)}`;
}

/** Builds a value of a fixed length, for a send with a single record. */
export function equalValue(writer: number, send: number, bytes: number): string {
  return `${writer}-${send}-0-`.padEnd(bytes, 'x');
}

/** Builds a value such as `p2-17-xxxx`, which is the 17th record of idempotent producer 2. */
export function producerValue(producer: number, send: number, random: SimRandom): string {
  return `p${producer}-${send}-${padding(random)}`;
}

/**
 * Extracts the producer and the record number from a value that `producerValue` built. Returns
 * undefined for any other value.
 */
export function originOf(value: string): Origin | undefined {
  const [, producer, number] = /^(p\d+)-(\d+)-/.exec(value) ?? [];
  return producer === undefined ? undefined : { producer, number: Number(number) };
}

function padding(random: SimRandom): string {
  return 'x'.repeat(random.integer(0, PADDING_BYTES_MAX));
}
