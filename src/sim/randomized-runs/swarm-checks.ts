/**
 * Creates all invariant checkers for one randomized simulation run, and connects them to what they
 * observe.
 */
import type { Uuid } from '../../model/ids.ts';
import { partitionKey, METADATA_TOPIC } from '../../model/topic-partition.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import { BoundedQueues } from '../checkers/bounded-queues.ts';
import { ByteEqualLogs } from '../checkers/byte-equal-logs.ts';
import { ConfigChangeHolds } from '../checkers/config-change-holds.ts';
import { DamageIsReported } from '../checkers/damage-is-reported.ts';
import { DurableBeforeAck } from '../checkers/durable-before-ack.ts';
import { GroupOffsetMonotone } from '../checkers/group-offset-monotone.ts';
import { ConsumerCheckers } from '../checkers/groups/consumer-checkers.ts';
import { HistoryCheckers } from '../checkers/history-checkers.ts';
import { LastValues } from '../checkers/last-values.ts';
import { LivenessAfterHeal } from '../checkers/liveness-after-heal.ts';
import { SendOrder } from '../checkers/send-order.ts';
import { ProgressDuringFault } from '../checkers/progress-during-fault.ts';
import { CurrentAnswers } from '../checkers/current-answers.ts';
import { RackSpread } from '../checkers/rack-spread.ts';
import { RaftCheckers } from '../checkers/raft-checkers.ts';
import { RaftObserver } from '../checkers/raft-observer.ts';
import { NoEarlyExpiry, ReplicaFitsSizing } from '../checkers/retention-holds.ts';
import type { WatchedPartition } from '../checkers/synced-disks.ts';
import { ShareCheckers } from '../checkers/shares/share-group-checkers.ts';
import { CoverageCounts } from '../checkers/coverage-counts.ts';
import { TransactionCheckers } from '../checkers/transactions/transaction-checkers.ts';
import { DATA_DIRECTORY, hostOf } from '../sim-cluster.ts';
import type { Simulation } from '../simulation.ts';
import { DamagedBroker } from './damaged-broker.ts';
import { LostLogs } from './lost-logs.ts';
import { BROKERS_MAX } from './membership-change-counts.ts';
import { isGrayFailure } from './scenarios/fault-scenario-interface.ts';
import { originOf } from './unique-record-values.ts';
import { PartitionHistory } from './partition-history.ts';
import type { SwarmPlan } from './plan.ts';
import { BALANCES, EXPIRING, LETTERS, OUTPUTS, RECONFIGURED, TABLE, TOPIC } from './plan.ts';

const REPLICAS = 3;

export class SwarmChecks {
  readonly tallies = new CoverageCounts();
  readonly raft: RaftCheckers;
  readonly watch: RaftObserver;
  readonly durableBeforeAck: DurableBeforeAck;
  readonly byteEqualLogs: ByteEqualLogs;
  readonly boundedQueues: BoundedQueues;
  readonly liveness: LivenessAfterHeal;
  readonly progress: ProgressDuringFault;
  readonly sendOrder: SendOrder;
  readonly damaged: DamagedBroker | undefined;
  readonly lostLogs = new LostLogs();
  readonly groupOffsetMonotone: GroupOffsetMonotone;
  readonly histories: readonly HistoryCheckers[];
  readonly lastValues: LastValues;
  readonly transactions: TransactionCheckers;
  readonly consumers: ConsumerCheckers;
  readonly shares: ShareCheckers;
  readonly configChangeHolds: ConfigChangeHolds;
  readonly currentAnswers: CurrentAnswers;
  readonly rackSpread: RackSpread;
  readonly noEarlyExpiry: NoEarlyExpiry;
  readonly replicaFitsSizing: ReplicaFitsSizing;

  constructor(plan: SwarmPlan, simulation: Simulation, broken: (error: unknown) => void) {
    const { tallies } = this;
    this.damaged = damagedBroker(
      plan,
      simulation,
      new DamageIsReported(tallies.of('DamageIsReported')),
    );
    if (this.damaged === undefined) tallies.excuse('DamageIsReported');
    this.raft = new RaftCheckers(tallies, {
      diskOf: (broker) => simulation.disk(hostOf(broker)),
      data: DATA_DIRECTORY,
      isCorrupted: (broker, { topic, id }) =>
        // Returns true for replicas whose files the checkers must not trust. In a run with flaky
        // disks, that includes every replica of the main topic (`TOPIC`). A broker repairs damage
        // only when a read finds it, so any of those replicas might still have undetected damage.
        (plan.hasFlakyDisks && topic === TOPIC) ||
        this.lostLogs.has(broker, topic, id.partition) ||
        this.damaged?.corrupts(broker, topic, id.partition) === true,
    });
    const lasting = new Set([
      TOPIC,
      TABLE,
      OUTPUTS,
      BALANCES,
      LETTERS,
      RECONFIGURED,
      EXPIRING,
      METADATA_TOPIC,
      GROUPS_TOPIC,
      TRANSACTIONS_TOPIC,
    ]);
    this.watch = new RaftObserver({
      checkers: this.raft,
      isDeletable: (topic) => !lasting.has(topic),
      broken,
    });
    this.durableBeforeAck = new DurableBeforeAck(tallies.of('DurableBeforeAck'), {
      disks: this.raft.disks,
      brokers: Array.from(
        { length: plan.changesMembers ? BROKERS_MAX : plan.brokers },
        (_, at) => at + 1,
      ),
      replicas: REPLICAS,
    });
    this.byteEqualLogs = new ByteEqualLogs(tallies.of('ByteEqualLogs'), this.raft.disks);
    this.boundedQueues = new BoundedQueues(tallies.of('BoundedQueues'));
    this.groupOffsetMonotone = new GroupOffsetMonotone(tallies.of('GroupOffsetMonotone'));
    if (!plan.hasCommitters) tallies.excuse('GroupOffsetMonotone');
    if (plan.clients === 'raw') tallies.excuse('GroupDeliversAll');
    this.lastValues = new LastValues(tallies.of('LastValues'), this.raft.disks);
    if (!plan.hasTable) tallies.excuse('LastValues');
    this.transactions = new TransactionCheckers(tallies, plan);
    this.shares = new ShareCheckers(tallies, plan.hasShareGroup);
    this.consumers = new ConsumerCheckers(tallies, plan.hasConsumerGroups);
    this.configChangeHolds = new ConfigChangeHolds(tallies.of('ConfigChangeHolds'));
    if (plan.scenario !== 'stale-config') tallies.excuse('ConfigChangeHolds');
    this.currentAnswers = new CurrentAnswers(tallies.of('CurrentAnswers'));
    if (plan.scenario !== 'dead-link' && plan.scenario !== 'dead-partition')
      tallies.excuse('CurrentAnswers');
    this.rackSpread = new RackSpread(tallies.of('RackSpread'));
    if (plan.scenario !== 'racks') tallies.excuse('RackSpread');
    this.noEarlyExpiry = new NoEarlyExpiry(tallies.of('NoEarlyExpiry'));
    this.replicaFitsSizing = new ReplicaFitsSizing(tallies.of('ReplicaFitsSizing'));
    if (plan.scenario !== 'long-outages') {
      tallies.excuse('NoEarlyExpiry');
      tallies.excuse('ReplicaFitsSizing');
    }
    this.liveness = new LivenessAfterHeal(tallies.of('LivenessAfterHeal'));
    this.progress = new ProgressDuringFault(tallies.of('ProgressDuringFault'));
    if (!isGrayFailure(plan.scenario)) tallies.excuse('ProgressDuringFault');
    this.sendOrder = new SendOrder(tallies.of('SendOrder'));
    if (plan.scenario !== 'busy-brokers') tallies.excuse('SendOrder');
    this.histories = Array.from(
      { length: plan.partitions },
      (_, at) =>
        new HistoryCheckers(tallies, {
          partition: `${TOPIC}/${at}`,
          mayLosePrefix: plan.retentionBytes !== undefined,
          originOf,
        }),
    );
  }

  /**
   * Creates one `PartitionHistory` per partition of `TOPIC`. Each passes the responses that clients
   * receive to that partition's checkers. Call this once the topic exists.
   */
  makeHistories(topicId: Uuid): PartitionHistory[] {
    return this.histories.map((checkers, partition) => {
      const id = { topicId, partition };
      const watched: WatchedPartition = {
        key: partitionKey(id),
        id,
        topic: TOPIC,
      };
      return new PartitionHistory(`${TOPIC}/${partition}`, checkers, (baseOffset, values) =>
        this.durableBeforeAck.acknowledged(watched, baseOffset, values),
      );
    });
  }
}

function damagedBroker(
  { damagedBroker: id }: SwarmPlan,
  simulation: Simulation,
  checker: DamageIsReported,
): DamagedBroker | undefined {
  return id === undefined ? undefined : new DamagedBroker(id, simulation.disk(hostOf(id)), checker);
}
