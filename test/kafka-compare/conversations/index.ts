import type { Side } from '../side.ts';
import { brokers } from './brokers.ts';
import { configs } from './configs.ts';
import { frames } from './frames.ts';
import { groups } from './groups.ts';
import { consumerProtocol } from './consumer-protocol.ts';
import { records } from './records.ts';
import { sessions } from './sessions.ts';
import { shareGroups } from './share-groups.ts';
import { topics } from './topics.ts';
import { transactions } from './transactions.ts';

/** The same for both brokers: what it asks may depend on answers, but not on who gives them. */
export type Conversation = (side: Side) => Promise<void>;

/** In this order: later ones use what earlier ones have made. */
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
  frames,
};
