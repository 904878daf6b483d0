/**
 * Records a transaction cut (features/archive/format/transaction-cut.ts), together with the group offsets of the
 * same moment. One instance makes one attempt:
 *
 * 1. `track`: the coordinators start to note the partitions in which transactions commit.
 * 2. The controller reads all group offsets, high watermarks and open transactions.
 * 3. `pause`: the coordinators hold back new commits, and finish writing the earlier ones' markers.
 * 4. The controller reads the noted partitions and their groups again.
 * 5. `resume`: each coordinator confirms that it has decided no commit since step 3.
 *
 * The pause thus depends on the partitions with recent commits, not on the size of the cluster.
 */
import type { GroupOffsets } from './format/catalog.ts';
import type { TransactionCut } from './format/transaction-cut.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import type { Topic } from '../../metadata/entities.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import { GROUPS_TOPIC, partitionKey } from '../../model/topic-partition.ts';
import { partitionIdForKey } from '../../cluster/coordinator/state-topic.ts';
import type { ArchiveContext } from './context.ts';
import type { CoordinatorState, CoordinatorStep, PartitionState } from './cut-messages.ts';

export type ReadGroups = (isWanted?: (groupId: string) => boolean) => Promise<GroupOffsets[]>;

export class CutRecorder {
  private readonly context: ArchiveContext;
  private readonly coordinatorCount: number;
  private readonly id: string;
  private readonly partitions = new Map<string, PartitionState>();
  private brokers: readonly NodeId[] | undefined;

  constructor(context: ArchiveContext, transactionsTopic: Topic) {
    this.context = context;
    this.coordinatorCount = transactionsTopic.partitions.length;
    this.id = uuidToText(context.random.bytes(16));
  }

  /** Returns the group offsets at the cut, or undefined if a coordinator did not take part throughout. */
  async record(readGroups: ReadGroups): Promise<GroupOffsets[] | undefined> {
    let groups: GroupOffsets[] | undefined;
    try {
      groups = await this.readAtPause(readGroups);
    } finally {
      if ((await this.step('resume')) === undefined) groups = undefined;
    }
    return groups;
  }

  /** Call this after `record` has succeeded. */
  cutOf(topics: readonly Topic[]): TransactionCut {
    const cut: TransactionCut = { ends: [], open: [] };
    for (const { topicId, partitions } of topics) {
      const offsets = partitions.map((_, partition) => {
        const state = this.partitions.get(partitionKey({ topicId, partition }));
        for (const one of state?.open ?? []) cut.open.push({ topicId, partition, ...one });
        return state?.highWatermark ?? null;
      });
      cut.ends.push({ topicId, offsets });
    }
    return cut;
  }

  private async readAtPause(readGroups: ReadGroups): Promise<GroupOffsets[] | undefined> {
    if ((await this.step('track')) === undefined) return undefined;
    const [before] = await Promise.all([readGroups(), this.read()]);
    const coordinators = await this.step('pause');
    if (coordinators === undefined) return undefined;
    const changed = new Set(coordinators.flatMap(({ committedIn }) => committedIn));
    if (changed.size === 0) return before;
    await this.context.metadataCaughtUp();
    const offsetsTopic = this.context.image().topic(GROUPS_TOPIC);
    const hasChanged = (groupId: string): boolean =>
      offsetsTopic !== undefined &&
      changed.has(partitionKey(partitionIdForKey(offsetsTopic, groupId)));
    const [again] = await Promise.all([readGroups(hasChanged), this.read([...changed])]);
    return [...before.filter(({ groupId }) => !hasChanged(groupId)), ...again];
  }

  private async step(step: CoordinatorStep['step']): Promise<CoordinatorState[] | undefined> {
    const results = await this.context.queryCut({ step, id: this.id }, this.brokers);
    const responses = results.flatMap((result) => ('own' in result ? result : []));
    this.brokers ??= responses.map((response) => nodeId(response.nodeId));
    const coordinators = responses.flatMap(({ own }) => own.coordinators ?? []);
    const { size } = new Set(coordinators.map(({ partition }) => partition));
    return size === this.coordinatorCount ? coordinators : undefined;
  }

  private async read(keys?: readonly string[]): Promise<void> {
    for (const key of keys ?? []) this.partitions.delete(key);
    const results = await this.context.queryCut({ step: 'read', keys }, this.brokers);
    for (const result of results) {
      if (!('own' in result)) continue;
      for (const state of result.own.partitions ?? []) this.partitions.set(state.key, state);
    }
  }
}
