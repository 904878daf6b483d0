/** The cluster metadata and settings needed by groups that use the new consumer protocol. */
import type { Uuid } from '../../../../model/ids.ts';

export interface KnownTopic {
  readonly topicId: Uuid;
  readonly partitionCount: number;
}

export interface ConsumerTimes {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly assignmentIntervalMs: number;
}

export type MigrationPolicy = 'bidirectional' | 'upgrade' | 'downgrade' | 'disabled';

/**
 * The topic lookups and settings that the group coordinator uses. They read this broker's copy of
 * the cluster metadata, which may still be out of date when this broker becomes the coordinator.
 */
export interface ConsumerGroupContext {
  readonly migrationPolicy: MigrationPolicy;
  topic(name: string): KnownTopic | undefined;
  nameOf(topicId: Uuid): string | undefined;
  /** The topics that a regex can match: all except internal topics. */
  topicNames(): readonly string[];
  hasLeader(topicId: Uuid, partition: number): boolean;
  timesOf(groupId: string): ConsumerTimes;
}

/** Whether a member may describe a topic. */
export type TopicFilter = (topic: string) => boolean;
