/**
 * Sends a scenario's requests and ignores timeouts and retriable errors, because the brokers can
 * fail at any moment.
 */
import type { Broker } from '../../../broker/broker.ts';
import { nodeId } from '../../../model/ids.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { checkRefusal, noteBroken, within, type SwarmWorld } from '../shared-simulation-state.ts';

const RESPONSE_MS_MAX = 1500;

/**
 * Waits for the response to a request. Returns undefined after a timeout or a retriable error. Any
 * other error fails the simulation run.
 */
export function attempt<T>(
  world: SwarmWorld,
  what: string,
  request: Promise<T>,
): Promise<{ readonly response: T } | undefined> {
  const outcome = request
    .then((response) => ({ response }))
    .catch((error: unknown) => {
      checkRefusal(error, what);
      return undefined;
    })
    .catch((error: unknown) => {
      noteBroken(world, error);
      return undefined;
    });
  return within(world, outcome, RESPONSE_MS_MAX);
}

/**
 * Tries to transfer a partition's leadership. If that fails, the scenario continues with whichever
 * broker leads.
 */
export async function moveLeader(
  world: SwarmWorld,
  broker: Broker,
  tp: TopicPartition,
  to: number,
): Promise<void> {
  await attempt(world, 'transfer', broker.transferLeadership(tp, nodeId(to)));
}
