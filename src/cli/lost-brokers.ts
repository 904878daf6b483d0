/**
 * A survivor knows only which brokers it cannot reach. Before `cluster recover` gives them up, it
 * tries their client addresses itself, because they may be running as a healthy majority. Where a
 * wrong guess would cost the last whole copy, the operator has to name them.
 */
import type { ClusterDescription } from '../api/broker-api.ts';
import type { RecoveryPlan } from '../api/recovery-plan.ts';
import { brokerUrl } from '../client/connection/broker-url.ts';
import type { NodeId } from '../model/ids.ts';
import { CliError } from './cli-error.ts';
import { listenersOf } from '../model/advertised-listeners.ts';
import { showTopicPartition } from '../model/topic-partition.ts';

type Identity = Pick<ClusterDescription, 'clusterId' | 'nodeId'>;

/** Resolves with undefined if nothing responds, and with `rejected` if the login fails. */
export type Identify = (url: string) => Promise<Identity | 'rejected' | undefined>;

/** `cluster` is the description of the broker that made the plan, and `urls` are the user's. */
export async function requireLost(
  plan: RecoveryPlan,
  cluster: ClusterDescription,
  urls: readonly string[],
  identify: Identify,
): Promise<void> {
  const contacts =
    plan.contacts ?? cluster.brokers.filter(({ nodeId }) => plan.lost.includes(nodeId));
  // The user's password must not travel less protected than the user chose.
  const scheme = urls.some((url) => url.startsWith('wss:')) ? 'wss' : 'ws';
  const expected = new Map<string, NodeId | undefined>(urls.map((url) => [url, undefined]));
  for (const contact of contacts) {
    for (const { host, port } of listenersOf(contact, 'http'))
      expected.set(brokerUrl({ host, httpPort: port }, cluster, scheme), contact.nodeId);
  }
  const running = await Promise.all(
    Array.from(expected, async ([url, registered]) => {
      const found = await identify(url);
      const isOwn = typeof found === 'object' && found.clusterId === cluster.clusterId;
      const id = isOwn ? found.nodeId : found === 'rejected' ? registered : undefined;
      // A broker that is already fenced cannot come back, so it does not stop the recovery.
      const isWanted =
        plan.contacts?.some(({ nodeId }) => nodeId === id) ?? plan.lost.some((one) => one === id);
      return isWanted ? { id, url } : undefined;
    }),
  );
  const first = running.find((one) => one !== undefined);
  if (first === undefined) return;
  throw new CliError(
    `Broker ${first.id} is not lost: it responds at ${first.url}, although broker ${cluster.nodeId} cannot reach it. It may have newer records, so nothing was changed.`,
    `repair the network between the brokers; see the other side with: npx flotilla cluster health --broker ${first.url}`,
  );
}

/** The unreachable brokers that a recovery would fence now. */
export function unfencedOf({ lost, fenced = [] }: RecoveryPlan): NodeId[] {
  return lost.filter((id) => !fenced.includes(id));
}

/** Says why the recovery must not go ahead with these brokers in `--lost`, or without that option. */
export function objectionTo(
  plan: RecoveryPlan,
  named: readonly NodeId[] | undefined,
): CliError | undefined {
  const { fenced = [], partitions } = plan;
  const unnamed = unfencedOf(plan).filter((id) => !named?.includes(id));
  if (unnamed.length === 0) return undefined;
  const who = `Broker${unnamed.length === 1 ? '' : 's'} ${unnamed.join(', ')} cannot be reached`;
  const next = `start ${unnamed.length === 1 ? 'it' : 'each'}, with the directory that it used last. Only if its data is lost for good, add it to --lost.`;
  if (named !== undefined) return new CliError(`${who} either, so nothing was changed.`, next);
  if (fenced.length > 0) {
    return new CliError(
      `${who}, and may have the only whole copy until the last recovery's lost brokers are replaced, so nothing was changed.`,
      next,
    );
  }
  const partial = partitions.find(({ isPartial }) => isPartial);
  return (
    partial &&
    new CliError(
      `${who}, and broker ${partial.broker} may have copied only a part of ${showTopicPartition(partial)}, so nothing was changed.`,
      next,
    )
  );
}
