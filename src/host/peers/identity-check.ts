/**
 * Checks a starting broker's identity before the broker joins the cluster. The broker exits without
 * voting in two cases:
 *
 * - Its data directory was restored from an outdated copy (start-history.ts).
 * - Another process is already running with the same identity.
 *
 * To find out, it queries the other brokers, and any process that is listening at its own address.
 * It skips brokers that do not respond, because the handshake repeats the check later.
 */
import type { NodeId } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Address, Connection, Network } from '../../platform/network.ts';
import type { Random } from '../../platform/random.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { isOutdated, type Refusal } from './handshake.ts';
import { decodeHello, encodeHello, type Hello, type Opening } from './handshake-frame-codec.ts';
import { RemovedPeers } from './removed-peers.ts';
import { outdatedReason, StartHistory } from '../files/start-history.ts';
import { withNext } from '../../model/problem.ts';

export interface IdentityCheck {
  readonly directory: string;
  readonly self: Hello;
  /**
   * The brokers to contact. The list includes this broker, because another process with the same
   * identity may be listening at its address.
   */
  readonly brokers: readonly { readonly nodeId: NodeId; readonly address: Address }[];
}

export interface IdentityCheckModules {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
}

/** The connect timeout. It is needed because a machine that is powered off never responds. */
const CONNECT_MS_MAX = 1000;
/**
 * The response timeout. It is long because the peer may first have to check whether this broker is
 * already running elsewhere.
 */
const ANSWER_MS_MAX = 3000;

/**
 * Runs the startup identity check. Rejects with StorageRefused if this broker must not take part in
 * the cluster. If it was removed, resolves with what the others say about its successor.
 */
export async function checkIdentity(
  call: IdentityCheck,
  modules: IdentityCheckModules,
): Promise<string | undefined> {
  const { directory, self } = call;
  const starts = await StartHistory.open(modules.disk, directory, modules.random);
  const answers = await Promise.all(
    call.brokers.map(async ({ nodeId, address }) => {
      return { nodeId, ...(await askAt(address, self, modules)) };
    }),
  );
  for (const { nodeId, opening } of answers) {
    const seen = opening?.kind === 'hello' ? opening.hello.seen : undefined;
    if (seen !== undefined && isOutdated({ starts, self }, seen)) await starts.markOutdated(nodeId);
  }
  const { outdatedFor } = starts;
  const outdated: Refusal | undefined =
    outdatedFor === undefined
      ? undefined
      : { reason: outdatedReason(self.nodeId, outdatedFor), cause: 'outdated' };
  for (const { connection } of answers) {
    if (outdated !== undefined) connection?.send([encodeHello({ kind: 'refusal', ...outdated })]);
    connection?.close('the connection was only for a single query');
  }
  if (outdated !== undefined) throw exclusion(outdated, directory);
  // The broker exits once it has opened its files, as if it had learned this in an earlier run.
  const removals = answers.flatMap(({ opening }) =>
    opening?.kind === 'refusal' && opening.cause === 'removed' ? opening : [],
  );
  if (removals.length > 0) {
    const removed = await RemovedPeers.open(modules.disk, directory);
    // A broker that was removed itself may have returned at the address of a member.
    if (removals.some(({ sender }) => sender === undefined || !removed.has(sender)))
      removed.add(self.nodeId);
    await removed.store();
  }
  for (const { opening } of answers) {
    if (opening?.kind === 'refusal' && opening.cause === 'runs-already') {
      throw exclusion(opening, directory);
    }
  }
  return answers.flatMap(
    ({ opening }) => (opening?.kind === 'refusal' && opening.successor) || [],
  )[0];
}

/**
 * Builds the error with which this broker exits when the identity check finds that it must not join
 * the cluster.
 */
export function exclusion({ reason, cause }: Refusal, directory: string): StorageRefused {
  const sentence = `${reason.charAt(0).toUpperCase()}${reason.slice(1)}`;
  if (cause !== 'outdated') return new StorageRefused(`${sentence}.`);
  return new StorageRefused(
    withNext(
      `${sentence}. If the cluster was recovered from a copy, this directory may hold the last copy of acknowledged records`,
      `save each topic with "npx flotilla log export --data ${directory} --topic TOPIC". If the directories of all brokers come from one backup, confirm that for each of them with: npx flotilla broker from-backup --data ${directory}`,
    ),
  );
}

export interface IdentityResponse {
  /** The connection, which is still open. The caller must close it. */
  readonly connection: Connection;
  /** The peer's handshake response. Undefined if there was no valid response. */
  readonly opening: Opening | undefined;
}

/**
 * Contacts the broker at `address` for the identity check. Returns undefined if the connection
 * cannot be established.
 */
export async function askAt(
  address: Address,
  self: Hello,
  modules: Pick<IdentityCheckModules, 'clock' | 'network'>,
): Promise<IdentityResponse | undefined> {
  const connection = await connectTo(address, modules);
  if (connection === undefined) return undefined;
  return { connection, opening: await ask(connection, self, modules.clock) };
}

function connectTo(
  address: Address,
  { clock, network }: Pick<IdentityCheckModules, 'clock' | 'network'>,
): Promise<Connection | undefined> {
  return new Promise((resolve) => {
    let isLate = false;
    const timer = clock.setTimer(CONNECT_MS_MAX, () => {
      isLate = true;
      resolve(undefined);
    });
    network.connect(address).then(
      (connection) => {
        if (isLate) return connection.close('it came too late');
        timer.cancel();
        return resolve(connection);
      },
      () => {
        timer.cancel();
        resolve(undefined);
      },
    );
  });
}

/**
 * Sends this broker's handshake as an identity check, and returns the peer's response. Returns
 * undefined if no valid response arrives in time.
 */
function ask(connection: Connection, self: Hello, clock: Clock): Promise<Opening | undefined> {
  return new Promise((resolve) => {
    const end = (opening?: Opening): void => {
      timer.cancel();
      resolve(opening);
    };
    const timer = clock.setTimer(ANSWER_MS_MAX, () => end());
    connection.handle({
      frame: (frame) => {
        try {
          end(decodeHello(frame));
        } catch {
          end();
        }
      },
      closed: () => end(),
    });
    connection.send([encodeHello({ kind: 'hello', hello: { ...self, isIdentityCheck: true } })]);
  });
}
