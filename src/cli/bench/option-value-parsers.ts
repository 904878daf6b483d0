import { InvalidArgumentError } from 'commander';
import { toMs, type Duration } from '../../model/duration.ts';

/**
 * The minimum record size for the end-to-end latency benchmark, in which each record carries its
 * sequence number as two uint32 values (see end-to-end-latency.ts).
 */
export const E2E_RECORD_BYTES_MIN = 8;

const UNITS: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  k: 1024,
  kib: 1024,
  m: 1024 * 1024,
  mib: 1024 * 1024,
};

/** Parses `100`, `16KiB` or `1MiB`. K and M are also binary units. */
export function parseBytes(low: number, high: number): (text: string) => number {
  return (text) => {
    const match = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/i.exec(text.trim());
    const unit = UNITS[match?.[2]?.toLowerCase() ?? 'none'];
    const bytes = match === null || unit === undefined ? Number.NaN : Number(match[1]) * unit;
    if (!Number.isInteger(bytes) || bytes < low || bytes > high) {
      throw new InvalidArgumentError(
        `It must be a size from ${low} to ${high} bytes, such as 100, 16KiB or 1MiB.`,
      );
    }
    return bytes;
  };
}

/** A decimal number, for seconds and rates. */
export function parseAmount(low: number, high: number): (text: string) => number {
  return (text) => {
    const amount = /^\d+(\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
    if (!(amount >= low && amount <= high)) {
      throw new InvalidArgumentError(`It must be a number from ${low} to ${high}.`);
    }
    return amount;
  };
}

/** Returns milliseconds, which is also the unit of a plain number. */
export function parseLatency(text: string): number {
  const ms = toMs(text as Duration);
  if (ms > 0 && ms <= 10_000) return ms;
  throw new InvalidArgumentError('It must be a duration of up to 10s, such as 50ms.');
}
