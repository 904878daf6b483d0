/** Record values that a reader can verify. They are text that needs no escaping in JSON. */
import { createHash } from 'node:crypto';

const SHIFT_MAX = 50_000;
/** It does not repeat, so bytes that are misplaced within a value or between values differ. */
const TEXT = Buffer.from(
  createHash('shake256', { outputLength: 800_000 }).update('values').digest('base64'),
);

export function valueOf(index: number, bytes: number): Buffer {
  const label = Buffer.from(`${index}:`);
  return Buffer.concat([label, bodyOf(index, bytes - label.length)]);
}

export function valuesOf(first: number, count: number, bytes: number): Buffer[] {
  return Array.from({ length: count }, (_, at) => valueOf(first + at, bytes));
}

export function indexOf(value: Buffer): number {
  return Number.parseInt(value.toString('latin1', 0, 16), 10);
}

export class WrongValue extends Error {}

export function checkValue(value: Buffer, index: number, bytes: number): void {
  if (indexOf(value) !== index) throw new WrongValue(`got record ${indexOf(value)}, not ${index}`);
  const labelBytes = `${index}:`.length;
  if (!value.subarray(labelBytes).equals(bodyOf(index, bytes - labelBytes))) {
    throw new WrongValue(`record ${index} has the wrong contents`);
  }
}

function bodyOf(index: number, bytes: number): Buffer {
  const start = (index * 7919) % SHIFT_MAX;
  return TEXT.subarray(start, start + bytes);
}
