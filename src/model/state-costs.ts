/**
 * The memory that each entry of replicated state takes, in bytes. A cost is that on a coordinator
 * or leader, because any replica can become one, and includes the snapshots that are kept in memory.
 * `npm run suite -- scale heap-costs` fails if an entry takes more than this table says.
 */
export const STATE_COSTS = {
  group: 2400,
  /** The record of a group that has had members with the classic protocol. */
  generation: 500,
  /** The offsets of one group in one topic, besides the offsets themselves. */
  groupTopic: 600,
  offset: 250,
  /** An offset in an open transaction. */
  pendingOffset: 1600,
  /** The last transaction that a producer has ended at a group coordinator. */
  endedTransaction: 150,
  /** A member of a group with the classic protocol. */
  member: 2000,
  /** A group with the new consumer protocol has one, and three for each member. */
  consumerRecord: 1000,
  /** Most bytes of those records are assignments, which the coordinator keeps in sets. */
  consumerByte: 12,
  shareGroup: 3000,
  /** A member, topic, partition or page of a share group. */
  shareRecord: 800,
  transactionalId: 460,
  /** An idempotent producer in one partition, besides the last five batches that it remembers. */
  producer: 150,
  producerBatch: 200,
  /** The last marker of a producer in one partition, or an aborted transaction. */
  marker: 170,
  stream: 160,
  scheduledRecord: 60,
  /** A user, permission, quota or group config. */
  metadataEntry: 400,
  replica: 24_000,
  /** Every broker has the metadata of every partition. */
  partition: 500,
  /** Each byte of a name or value in a state machine, which two snapshots also hold. */
  storedByte: 3,
} as const;
