/**
 * A message between two threads of one process: `[uint32 length of the values][values][byte arrays]`. A value is a tag and
 * what follows it. Record batches lie behind the values, and the receiver uses them where they are. Node's own cloning would
 * copy all that a batch is a view of, and loses the classes of errors.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { DiskFault } from '../../platform/disk.ts';
import { LogDamage } from '../../storage/log.ts';
import { StorageRefused } from '../../storage/storage-refused.ts';

export const UNDEFINED = 0;
export const NULL = 1;
export const FALSE = 2;
export const TRUE = 3;
export const INT32 = 4;
export const FLOAT64 = 5;
/** A text that has a place in the table of both sides. */
export const KNOWN_TEXT = 6;
/** A text that takes a place there. */
export const NEW_TEXT = 7;
export const LONG_TEXT = 8;
export const BYTES = 9;
export const ARRAY = 10;
export const OBJECT = 11;
export const MAP = 12;
export const SET = 13;
export const ERROR = 14;

export const HEADER_BYTES = 4;

/** An error of the class that callers look for. */
export function errorOf(fields: { readonly name: string; readonly message: string }): Error {
  return Object.assign(emptyError(fields), fields);
}

function emptyError(fields: { readonly name: string }): Error {
  switch (fields.name) {
    case 'BrokerError':
      return new BrokerError((fields as { errorName?: ErrorName }).errorName!, '');
    case 'DiskFault':
      return new DiskFault('io', '', '');
    case 'LogDamage':
      return new LogDamage('');
    case 'StorageRefused':
      return new StorageRefused('');
    case 'MalformedBytes':
      return new MalformedBytes('');
    default:
      return new Error();
  }
}
