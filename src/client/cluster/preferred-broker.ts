/**
 * Moves a client back to the broker that it chose at random when it started. Without this, a broker
 * would have no clients after its restart, and a rolling restart would leave the load uneven.
 */
import type { ClusterDescription } from '../../api/broker-api.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import { sleep } from '../../platform/timers.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { unlessAborted } from '../retry.ts';
import { reachesController } from '../../api/broker-choice.ts';

/**
 * Each attempt comes after one to two times a delay, so that clients return one by one. The delay
 * doubles from `msMin` to `msMax`.
 */
interface Delays {
  readonly msMin: number;
  readonly msMax: number;
}

const FOR_BALANCE: Delays = { msMin: 30_000, msMax: 300_000 };
/** For a client on an address that it may use only while no listed one can be reached. */
export const FROM_FALLBACK: Delays = { msMin: 250, msMax: 5000 };

/** True if the broker that gave this description has a dead link that rules it out. */
export type LinkCheck = (cluster: ClusterDescription) => boolean | Promise<boolean>;

export interface ReturnAttempt {
  /** Resolves with undefined if there is no longer a broker to move to. */
  readonly open: (signal: AbortSignal) => Promise<FlotillaConnection | undefined>;
  readonly adopt: (connection: FlotillaConnection) => void;
  readonly lacksLink?: LinkCheck;
}

/** Keeps trying to connect to the preferred broker until `current` closes. */
export async function returnToPreferred(
  { clock, random }: { readonly clock: Clock; readonly random: Random },
  current: FlotillaConnection,
  { open, adopt, lacksLink }: ReturnAttempt,
  { msMin, msMax } = FOR_BALANCE,
): Promise<void> {
  const closed = new AbortController();
  const { signal } = closed;
  void current.closed.then(() => closed.abort());
  for (let delayMs = msMin; !signal.aborted; delayMs = Math.min(2 * delayMs, msMax)) {
    try {
      await sleep(clock, random.integer(delayMs, 2 * delayMs), signal);
      const preferred = await open(signal);
      if (preferred === undefined) return;
      if (await keepUnlessCutOff(preferred, signal, lacksLink)) return adopt(preferred);
    } catch {
      // The broker is still down, or `current` has closed.
    }
  }
}

/** Closes the connection and returns false if its broker lacks the controller or a link. */
export async function keepUnlessCutOff(
  connection: FlotillaConnection,
  signal: AbortSignal,
  lacksLink?: LinkCheck,
): Promise<boolean> {
  const isUsable = connection
    .describeCluster()
    .then(async (cluster) => reachesController(cluster) && !(await lacksLink?.(cluster)));
  if (await unlessAborted(isUsable, signal).catch(() => false)) return true;
  void connection.close();
  return false;
}
