/** The peer listener of a broker whose data directory is not formatted yet. */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import {
  decodeHello,
  encodeHello,
  isFormationFrame,
  type Hello,
} from '../../host/peers/handshake-frame-codec.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Connection, Network } from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import type { DataPlace } from '../../model/data-place.ts';

export interface EmptyBrokerModules {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly network: Network;
  readonly random: Random;
  readonly logger: Logger;
  /** Absent on a simulated disk. */
  readonly place?: DataPlace | undefined;
  /** Aborted when the broker is told to stop. */
  readonly signal: AbortSignal;
  /**
   * Reports why the data directory cannot be formatted yet, with one sentence per reason. Called
   * after each failed attempt.
   */
  readonly waiting: (reasons: readonly string[]) => void;
}

export interface EmptyListenerHandlers {
  readonly request?: (connection: Connection, frame: Uint8Array) => void;
  /**
   * Called when a running broker of an existing cluster connects, expecting to find one of its
   * peers at this address.
   */
  readonly dialedBy: (hello: Hello) => void;
}

/**
 * The error text that an unformatted broker returns to the identity check of a starting broker.
 * Other brokers compare against this exact text, so do not change it.
 */
const NOT_FORMATTED = 'the data directory of this broker is not formatted yet';
/**
 * How long a broker with an empty data directory waits for connections from an existing cluster
 * before it formats the directory. If this broker was a cluster member before it lost its data, the
 * other brokers are still trying to reconnect to it. This wait is at least twice as long as they
 * need.
 */
export const LISTEN_FIRST_MS = 3000;

const CONNECTION_TIMEOUT_MS = 10_000;
const FRAME_BYTES_MAX = 64 * 1024;

/** Resolves with a function that closes the listener and its connections. */
export async function listenWhileEmpty(
  { peerHost: host, peerPort: port }: BrokerConfig,
  { clock, network }: Pick<EmptyBrokerModules, 'clock' | 'network'>,
  handlers: EmptyListenerHandlers,
): Promise<() => Promise<void>> {
  const closers = new Set<() => void>();
  const listener = await network.listen({ host, port }, (connection) => {
    const close = (): void => {
      timer.cancel();
      closers.delete(close);
      connection.close(NOT_FORMATTED);
    };
    const timer = clock.setTimer(CONNECTION_TIMEOUT_MS, close);
    closers.add(close);
    connection.limitFrames?.(FRAME_BYTES_MAX);
    connection.handle({
      frame: (frame) => {
        if (handlers.request && isFormationFrame(frame)) return handlers.request(connection, frame);
        const hello = helloIn(frame);
        if (hello?.isIdentityCheck === true) {
          connection.send([
            encodeHello({ kind: 'refusal', reason: NOT_FORMATTED, cause: 'unformatted' }),
          ]);
          return;
        }
        if (hello !== undefined) handlers.dialedBy(hello);
        close();
      },
      closed: close,
    });
  });
  return async () => {
    const closed = listener.close();
    for (const close of closers) close();
    await closed;
  };
}

function helloIn(frame: Uint8Array): Hello | undefined {
  try {
    const opening = decodeHello(frame);
    return opening.kind === 'hello' ? opening.hello : undefined;
  } catch {
    return undefined;
  }
}
