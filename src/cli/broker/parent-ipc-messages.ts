/** Messages that a broker sends to its parent process over Node's IPC channel. */
export const READY = 'ready';
/**
 * Sent when the cluster has rejected this broker, for example because the broker was removed. The
 * parent process does not restart such a broker.
 */
export const EXCLUDED = 'excluded';

/**
 * `{ joined: n }` is used when one machine runs several brokers. It tells the parent process that
 * the machine's n-th broker (counting from 1) has been registered with the cluster and can be
 * started (local-brokers/enrollment.ts).
 */
export type BrokerMessage = typeof READY | typeof EXCLUDED | { readonly joined: number };

/**
 * Resolves when the message has been sent, or when sending has failed. A failure needs no handling:
 * if the parent process is gone, standard input has closed too, which stops the broker.
 */
export function sendToParent(message: BrokerMessage): Promise<void> {
  return new Promise((resolve) => {
    if (process.send === undefined) resolve();
    else process.send(message, undefined, {}, () => resolve());
  });
}
