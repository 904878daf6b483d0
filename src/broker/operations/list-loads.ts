/** What goes through each broker at this moment. */
import type { Replica } from '../../partition/replica.ts';
import type { BrokerApi, BrokerDescription } from '../api.ts';
import type { RecentTraffic, TrafficBySecond } from '../diagnostics/traffic/recent-traffic.ts';
import type { BrokerQuestion } from './answering-broker.ts';
import { answersFromWire, answersToWire } from './broker-answer.ts';
import { listBrokers, type BrokerEntry } from './list-brokers.ts';
import { operation } from './operation.ts';
import { answerIn, emptyIn, readJson, textIn, type Empty } from './wire-form.ts';

/** Why a replica takes no records. */
export interface LeaderBlocker {
  /** The partition as people write it: `topic/0`. */
  readonly partition: string;
  readonly reason: string;
}

export interface UncompactedPartition extends LeaderBlocker {
  /** How many others on this broker cannot be compacted either. */
  readonly others: number;
}

export interface Load {
  /** Partitions that this broker leads, the cluster's own ones included. */
  readonly leads: number;
  /** One is enough: a full disk is the same for all partitions on it. */
  readonly obstacle?: LeaderBlocker;
  /** A partition that cannot be compacted. The others go on. */
  readonly uncompacted?: UncompactedPartition;
  readonly traffic: TrafficBySecond;
  /** The clock of the broker. Older versions leave it out. */
  readonly timeMs?: number;
}

export const ownLoad: BrokerQuestion<Empty, Load> = {
  isWatched: true,
  asked: { toWire: () => ({ load: {} }), fromWire: ({ load }) => (load == null ? undefined : {}) },
  own: textIn('load'),
  answer: async ({ host, traffic, clock }) => ({
    ...loadOf(host.allReplicas(), traffic),
    timeMs: clock.now(),
  }),
};

export const listLoads = operation({
  name: 'list-loads',
  needs: 'describe',
  request: emptyIn('listLoads'),
  answer: answerIn(
    'loads',
    ({ brokers }) => answersFromWire(brokers, ({ load }) => readJson<Load>(load)),
    (answers) => ({
      brokers: answersToWire(answers, (load) => ({ load: JSON.stringify(load) })),
    }),
  ),
  question: ownLoad,
  execute: ({ askEach }) => askEach(ownLoad, {}),
});

function loadOf(
  replicas: Iterable<Pick<Replica, 'isLeader' | 'role' | 'obstacle' | 'options' | 'compaction'>>,
  traffic: Pick<RecentTraffic, 'latest'>,
): Load {
  let leads = 0;
  let obstacle: LeaderBlocker | undefined;
  let uncompacted: UncompactedPartition | undefined;
  for (const replica of replicas) {
    if (replica.isLeader) leads += 1;
    const reason = replica.obstacle;
    // One that has failed is out of sync, and named for that.
    if (reason !== undefined && replica.role !== 'failed')
      obstacle ??= { partition: replica.options.name, reason };
    const why = replica.compaction.status?.obstacle;
    if (why !== undefined) {
      const others = uncompacted === undefined ? 0 : uncompacted.others + 1;
      uncompacted = { partition: replica.options.name, reason: why, ...uncompacted, others };
    }
  }
  const troubles = { ...(obstacle && { obstacle }), ...(uncompacted && { uncompacted }) };
  return { leads, ...troubles, traffic: traffic.latest() };
}

export interface BrokerAtWork extends BrokerDescription, Partial<Load> {
  readonly state: BrokerEntry['state'] | undefined;
  readonly replicas: number | undefined;
  /** Why it could not be asked for its load. */
  readonly problem?: string;
}

export async function brokersAtWork(
  broker: Pick<BrokerApi, 'ask' | 'describeCluster'>,
): Promise<readonly BrokerAtWork[]> {
  const [{ brokers }, entries, loads] = await Promise.all([
    broker.describeCluster(),
    broker.ask(listBrokers, {}),
    broker.ask(listLoads, {}),
  ]);
  return brokers.map((one) => {
    const entry = entries.brokers.find(({ nodeId }) => nodeId === one.nodeId);
    const load = loads.find(({ nodeId }) => nodeId === one.nodeId);
    return {
      ...one,
      state: entry?.state,
      replicas: entry?.replicas,
      ...(load && ('own' in load ? load.own : { problem: load.problem })),
    };
  });
}
