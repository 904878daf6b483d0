/** What a shard does for its replicas without being asked. The main thread does the same for its own (background-tasks.ts). */
import type { Remote } from '../../host/shards/line.ts';
import type { ThreadShard } from '../../host/shards/thread-shard.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { leaderBalanceOf } from '../background-tasks.ts';
import type { MetadataPartition } from '../metadata/metadata-partition.ts';
import type { TopicSettings } from '../metadata/topic-settings.ts';
import { copyRateOf } from '../moves/copy-rate.ts';
import type { LeaderBalance } from '../moves/leader-balance.ts';
import { PartitionMoves } from '../moves/partition-moves.ts';
import { DeletionSpread } from '../replicas/deletion-spread.ts';
import { LogCleaning } from '../replicas/log-cleaning.ts';
import { SkippedTime } from '../replicas/skipped-time.ts';
import type { CallsToBroker, NodeStart } from './calls.ts';

export interface ShardTasksModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly host: ThreadShard;
  readonly metadata: MetadataPartition;
  readonly settings: TopicSettings;
  readonly main: Remote<CallsToBroker>;
}

export class ShardTasks {
  readonly balance: LeaderBalance;
  copiers = 0;
  private readonly deletions: DeletionSpread;
  private readonly moves: PartitionMoves;
  private readonly cleaning: LogCleaning;

  constructor(start: NodeStart, modules: ShardTasksModules) {
    const { config, options, swapIntervalMs } = start;
    const { clock, host, metadata, main } = modules;
    const self = options.self.nodeId;
    const own = { ...modules, image: () => metadata.image };
    this.balance = leaderBalanceOf(self, config, {
      ...own,
      canLead: (broker) => main.ask('canLead', broker),
    });
    this.deletions = new DeletionSpread({
      ...own,
      deleteThere: (...deletion) => main.ask('deleteThere', ...deletion),
    });
    this.moves = new PartitionMoves({
      ...own,
      caughtUp: () => main.ask('metadataCaughtUp'),
      defaultRate: () => copyRateOf(metadata.image, self, config),
      complete: (reached) => main.ask('completeMoves', reached),
      copiers: () => this.copiers,
    });
    const skippedTime = SkippedTime.copyOf(start.skippedTime, clock);
    const shares = { swapIntervalMs, threads: config.threads };
    this.cleaning = new LogCleaning(config, shares, { ...modules, skippedTime });
    metadata.onChange(() => this.moves.update());
    host.onOpened((peer) => {
      this.deletions.peerOpened(peer);
      this.balance.peerOpened(peer);
    });
  }

  get isCopying(): boolean {
    return this.moves.isPacing;
  }

  start(): void {
    for (const task of [this.cleaning, this.balance, this.deletions]) task.start();
  }

  stop(): void {
    for (const task of [this.cleaning, this.balance, this.deletions, this.moves]) task.stop();
  }
}
