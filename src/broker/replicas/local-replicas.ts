/**
 * Runs requests on the replicas of this broker, whoever sent them: clients through `Broker`, other brokers that forward
 * requests, and Kafka clients, which find the leader themselves. Nothing here forwards.
 */
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from '../../group/requests.ts';
import type { Offset } from '../../model/ids.ts';
import type { ConfigEntry } from '../../model/topics.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../../transaction/requests.ts';
import type { GroupCallOptions } from '../api.ts';
import type { GroupRouter } from '../coordinator/group-router.ts';
import type { DeleteRecordsRequest, OwnReplicas } from '../local-api.ts';
import type { ShareRouter } from '../share/share-router.ts';
import type { TransactionRouter } from '../transactions/transaction-router.ts';
import { ShardReplicas, type ShardReplicasModules } from './shard-replicas.ts';

export interface LocalReplicasModules extends ShardReplicasModules {
  readonly groups: GroupRouter;
  readonly transactions: TransactionRouter;
  readonly shares: ShareRouter;
  readonly metadataCaughtUp: () => Promise<void>;
  /** Runs on every replica that can be reached. */
  readonly deleteEverywhere: (request: DeleteRecordsRequest) => Promise<Offset>;
}

export class LocalReplicas extends ShardReplicas<LocalReplicasModules> implements OwnReplicas {
  metadataCaughtUp(): Promise<void> {
    return this.modules.metadataCaughtUp();
  }

  async deleteRecords(request: DeleteRecordsRequest): Promise<Offset> {
    await this.requireReadable(request);
    return this.modules.deleteEverywhere(request);
  }

  describeNewTopic(_: string, configs: Readonly<Record<string, string>>): readonly ConfigEntry[] {
    return this.modules.settings.describeNew(configs);
  }

  describeConfig(): readonly ConfigEntry[] {
    return this.modules.settings.describeBroker(this.options.self);
  }

  checkTopicConfig(name: string, changes: Readonly<Record<string, string | null>>): void {
    this.modules.settings.check(name, changes);
  }

  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options: GroupCallOptions = {},
  ): Promise<GroupResponseOf<Kind>> {
    return this.modules.groups.handle(request, options);
  }

  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    return this.modules.transactions.handle(request);
  }

  readonly share: OwnReplicas['share'] = (request, options) =>
    this.modules.shares.handle(request, options);
}
