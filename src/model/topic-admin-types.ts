/** Descriptions of topics and their configuration, for clients and between brokers. */
import type { Uuid } from './ids.ts';

/**
 * A manual replica assignment for one partition, not yet validated. The first broker is the
 * preferred leader.
 */
export type PlacedByHand = readonly number[];

export interface CreateTopicRequest {
  readonly name: string;
  /** Default: the broker's settings (num.partitions, default.replication.factor). */
  readonly partitionCount?: number;
  readonly replicationFactor?: number;
  /** A manual replica assignment, instead of `partitionCount` and `replicationFactor`. */
  readonly placed?: readonly PlacedByHand[];
  readonly configs?: Readonly<Record<string, string>>;
  readonly validateOnly?: boolean;
  /** True if a read or write triggered the creation, which requires auto.create.topics.enable. */
  readonly isAutomatic?: boolean;
}

/** The topic as a user saw it before confirming a change. The change is refused if it differs. */
export interface ExpectedTopic {
  readonly topicId?: string | undefined;
  /** The values that some of its configs had. Requires `topicId`. */
  readonly configs?: Readonly<Record<string, string>>;
}

export interface AddPartitionsOptions extends Pick<ExpectedTopic, 'topicId'> {
  /**
   * A manual replica assignment, with one entry for each new partition. Existing partitions are not
   * listed.
   */
  readonly placed?: readonly PlacedByHand[];
  readonly validateOnly?: boolean;
}

export interface CreatedTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  /**
   * Warnings for the user, for example that replication factor 2 cannot tolerate a broker failure.
   */
  readonly warnings: readonly string[];
}

/** A config value and its source. */
export interface ConfigSynonym {
  readonly name: string;
  readonly value: string;
  readonly source: 'topic' | 'broker' | 'default';
}

export interface ConfigEntry extends ConfigSynonym {
  readonly documentation: string;
  /** False if the config is accepted only for compatibility with Kafka and has no effect. */
  readonly hasEffect: boolean;
  /**
   * The config's value from each source (topic, broker or default), in order of precedence. If this
   * is omitted, the entry's own value is the only one.
   */
  readonly synonyms?: readonly ConfigSynonym[];
}
