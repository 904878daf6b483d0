/** A connection gets this from whoever opens it, so that `flotilla/client/core` stays small without it. */
import { decodeTransactionResponse, encodeTransactionRequest } from '../transaction/codec.ts';

export const transactionCodec = {
  encode: encodeTransactionRequest,
  decode: decodeTransactionResponse,
};

export type TransactionCodec = typeof transactionCodec;
