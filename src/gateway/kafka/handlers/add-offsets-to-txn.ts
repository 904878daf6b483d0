/** AddOffsetsToTxn v0-4: adds the group's partition of `__consumer_offsets` to a transaction. */
import type { Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import { addToTransaction, transactionError } from '../transactions.ts';

const FENCED_FROM = 2;

export const addOffsetsToTxn: Handler<'AddOffsetsToTxn'> = async ({ version, body }, at) => {
  try {
    await addToTransaction({ kind: 'add', ...body, partitions: [] }, at);
    return { errorCode: NO_ERROR };
  } catch (error) {
    return transactionError(error, { fenced: version >= FENCED_FROM });
  }
};
