/** The options of the low-level `connect` and `connectAny`. */
import { OptionChecker, PLAIN } from '../../model/option-checker.ts';
import { LOGIN } from './client.ts';

export const CONNECTION_RULES = {
  createSocket: PLAIN,
  clientName: PLAIN,
  requestTimeoutMs: PLAIN,
  silenceMsMax: PLAIN,
  signal: PLAIN,
  clock: PLAIN,
  transactionCodec: PLAIN,
  askShare: PLAIN,
  ...LOGIN,
};

/** A connection has no logger. All connections share this checker, so a reconnect does not warn. */
export const connectionChecker = new OptionChecker(TypeError, (message) =>
  console.warn(`Flotilla: ${message}`),
);
