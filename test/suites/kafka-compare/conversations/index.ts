import type { Side } from '../side.ts';
import { brokers } from './brokers.ts';
import { configs } from './configs.ts';
import { frames } from './frames.ts';
import { groups } from './groups.ts';
import { consumerProtocol } from './consumer-protocol.ts';
import { order } from './order.ts';
import { records } from './records.ts';
import { sessions } from './sessions.ts';
import { shareGroups } from './share-groups.ts';
import { topics } from './topics.ts';
import { transactions } from './transactions.ts';

/**
 * A sequence of requests that is run against both Kafka and Flotilla. A request can depend on
 * earlier responses, but must not depend on which of the two brokers is being tested.
 */
export type Conversation = (side: Side) => Promise<void>;

/**
 * The order matters, because later conversations use what earlier ones have created on the broker.
 */
export const CONVERSATIONS: Readonly<Record<string, Conversation>> = {
  brokers,
  topics,
  configs,
  records,
  sessions,
  groups,
  transactions,
  'consumer-protocol': consumerProtocol,
  'share-groups': shareGroups,
  order,
  frames,
};
