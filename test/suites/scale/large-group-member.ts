/**
 * One member of a large consumer group, with its own connection. It imitates the Java consumer's
 * group requests, and treats the same errors as fatal. It never fetches records, so one process can
 * run a thousand members.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  decodeMemberAssignment,
  encodeMemberAssignment,
  encodeMemberMetadata,
} from '../../../src/client/consumer/assigner-protocol.ts';
import { ERRORS, type ErrorName } from '../../../src/model/errors.ts';
import type { TopicPartition } from '../../../src/model/topic-partition.ts';
import { KafkaClient } from '../../support/kafka-client.ts';

export interface MemberOptions {
  readonly addresses: readonly string[];
  readonly groupId: string;
  readonly topics: readonly string[];
  /** The partitions that this member assigns to the group's members if it is the group leader. */
  readonly partitions: readonly TopicPartition[];
}

/** Java's defaults. */
const PROTOCOLS = ['range', 'cooperative-sticky'];
const TIMES = { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 };
const HEARTBEAT_MS = 3000;
const RETRY_MS = 100;

class MemberEnded extends Error {}

export class LargeGroupMember {
  generationId = -1;
  /**
   * When the member received its assignment, from `performance.now()`. Undefined during a
   * rebalance.
   */
  stableAtMs: number | undefined;
  /** The time at which this member sent its latest JoinGroup request. */
  joinedAtMs = 0;
  owned: readonly TopicPartition[] = [];
  /** Resolves when the member has stopped. Rejects if the member gets a fatal error. */
  readonly running: Promise<void>;
  private readonly options: MemberOptions;
  private memberId = '';
  private isStopping = false;

  constructor(options: MemberOptions) {
    this.options = options;
    this.running = this.run();
    this.running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.running;
  }

  private async run(): Promise<void> {
    for (let tries = 0; !this.isStopping; tries += 1) {
      try {
        await using coordinator = await this.findCoordinator(tries);
        if (coordinator !== undefined) await this.belong(coordinator);
      } catch (error) {
        if (error instanceof MemberEnded) throw error;
        // Treat any other error as a lost connection, and look up the coordinator again.
      }
      await sleep(RETRY_MS);
    }
  }

  private async findCoordinator(tries: number): Promise<KafkaClient | undefined> {
    const { addresses, groupId } = this.options;
    await using client = await KafkaClient.connect(addresses[tries % addresses.length]!);
    const key = { key: groupId, keyType: 0 };
    const { errorCode, host, port } = await client.ask('FindCoordinator', 3, key);
    return errorCode === 0 ? KafkaClient.connect(`${host}:${port}`) : undefined;
  }

  /**
   * Joins the group and sends heartbeats until this broker is no longer the coordinator. The new
   * coordinator already knows the group's members, so the member does not rejoin after the change.
   */
  private async belong(client: KafkaClient): Promise<void> {
    while (!this.isStopping) {
      const error =
        this.stableAtMs === undefined ? await this.joinAndSync(client) : await this.beat(client);
      if (error === 'NOT_COORDINATOR' || error === 'COORDINATOR_NOT_AVAILABLE') return;
      if (error !== undefined) this.stableAtMs = undefined;
      if (error === 'UNKNOWN_MEMBER_ID') this.memberId = '';
    }
  }

  private async joinAndSync(client: KafkaClient): Promise<ErrorName | undefined> {
    const { groupId, topics } = this.options;
    this.joinedAtMs = performance.now();
    const metadata = subscriptionOf(topics, this.owned);
    const joined = await client.ask('JoinGroup', 9, {
      groupId,
      ...TIMES,
      memberId: this.memberId,
      protocolType: 'consumer',
      protocols: PROTOCOLS.map((name) => ({ name, metadata })),
    });
    this.memberId = joined.memberId;
    if (joined.errorCode !== 0) return this.passing('JoinGroup', joined.errorCode);
    const { generationId, protocolName } = joined;
    const ids = joined.members.map(({ memberId }) => memberId).toSorted();
    const synced = await client.ask('SyncGroup', 5, {
      groupId,
      generationId,
      memberId: this.memberId,
      protocolType: 'consumer',
      protocolName,
      assignments: ids.map((memberId, at) => ({
        memberId,
        assignment: assignmentOf(this.options.partitions.filter((_, i) => i % ids.length === at)),
      })),
    });
    if (synced.errorCode !== 0) return this.passing('SyncGroup', synced.errorCode);
    this.owned = partitionsIn(synced.assignment);
    this.generationId = generationId;
    this.stableAtMs = performance.now();
    return undefined;
  }

  private async beat(client: KafkaClient): Promise<ErrorName | undefined> {
    const { groupId } = this.options;
    while (!this.isStopping) {
      await sleep(HEARTBEAT_MS);
      const identity = { groupId, generationId: this.generationId, memberId: this.memberId };
      const { errorCode } = await client.ask('Heartbeat', 4, identity);
      if (errorCode !== 0) return this.passing('Heartbeat', errorCode);
    }
    return undefined;
  }

  private passing(request: string, errorCode: number): ErrorName {
    const found = PASSING.find((name) => ERRORS[name].code === errorCode);
    if (found === undefined)
      throw new MemberEnded(
        `A member was removed from the group: ${request} failed with error ${errorCode}`,
      );
    return found;
  }
}

const PASSING: readonly ErrorName[] = [
  'COORDINATOR_NOT_AVAILABLE',
  'ILLEGAL_GENERATION',
  'MEMBER_ID_REQUIRED',
  'NOT_COORDINATOR',
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
];

/**
 * Encodes a version 1 subscription, which appends the member's owned partitions to the version 0
 * fields.
 */
function subscriptionOf(topics: readonly string[], owned: readonly TopicPartition[]): Uint8Array {
  const [versionBytes, userDataBytes] = [2, 4];
  const ownedPartitions = assignmentOf(owned).subarray(versionBytes, -userDataBytes);
  return Buffer.concat([encodeMemberMetadata({ version: 1, topics }), ownedPartitions]);
}

function assignmentOf(partitions: readonly TopicPartition[]): Uint8Array {
  const assignment: Record<string, number[]> = {};
  for (const { topic, partition } of partitions) (assignment[topic] ??= []).push(partition);
  return encodeMemberAssignment({ version: 1, assignment });
}

function partitionsIn(bytes: Uint8Array): TopicPartition[] {
  const topics = Object.entries(decodeMemberAssignment(bytes)?.assignment ?? {});
  return topics.flatMap(([topic, partitions]) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}
