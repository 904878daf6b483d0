/**
 * Assigns partitions to the members of a consumer group. The assignments are encoded in the same
 * format that Kafka's clients use.
 */
import type { Bytes } from '../types/bytes.ts';
import type {
  Assignment,
  ISerializer,
  MemberAssignment,
  MemberMetadata,
  PartitionAssigner,
} from '../types/consumer.ts';
import {
  decodeMemberAssignment,
  decodeMemberMetadata,
  encodeMemberAssignment,
  encodeMemberMetadata,
} from './assigner-protocol.ts';

/**
 * The name is part of the protocol. The kafkajs assigner has the same name and produces the same
 * assignment.
 */
const NAME = 'RoundRobinAssigner';
const VERSION = 0;

/**
 * Assigns the partitions of all topics round-robin to the members, in order of member id. A member
 * gets partitions only of the topics that it subscribes to. (kafkajs ignores the subscriptions,
 * which can leave partitions unread.)
 */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: NAME,
  version: VERSION,
  protocol: ({ topics }) => ({
    name: NAME,
    metadata: encodeMemberMetadata({ version: VERSION, topics }) as Bytes,
  }),
  assign: async ({ members, topics }) => {
    const dealt = members
      .map(({ memberId, memberMetadata }) => ({
        memberId,
        topics: new Set(decodeMemberMetadata(memberMetadata).topics),
        assignment: Object.create(null) as Assignment,
      }))
      .sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
    let turn = 0;
    for (const topic of topics) {
      if (!dealt.some((member) => member.topics.has(topic))) continue;
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        while (!dealt[turn % dealt.length]!.topics.has(topic)) turn += 1;
        (dealt[turn % dealt.length]!.assignment[topic] ??= []).push(partitionId);
        turn += 1;
      }
    }
    return dealt.map(({ memberId, assignment }) => ({
      memberId,
      memberAssignment: encodeMemberAssignment({ version: VERSION, assignment }) as Bytes,
    }));
  },
});

export const PartitionAssigners = { roundRobin };

export interface AssignerProtocols {
  readonly MemberMetadata: ISerializer<MemberMetadata>;
  readonly MemberAssignment: ISerializer<MemberAssignment>;
}

/**
 * Creates the encoders and decoders that custom assigners use. `toBytes` converts their output to
 * the platform's byte type.
 */
export function createAssignerProtocol(toBytes: (bytes: Uint8Array) => Bytes): AssignerProtocols {
  return {
    MemberMetadata: {
      encode: (metadata) => toBytes(encodeMemberMetadata(metadata)),
      decode: (bytes) => {
        const { version, topics, userData } = decodeMemberMetadata(bytes);
        return { version, topics: [...topics], userData: toBytes(userData) };
      },
    },
    MemberAssignment: {
      encode: (assignment) => toBytes(encodeMemberAssignment(assignment)),
      decode: (bytes) => {
        const decoded = decodeMemberAssignment(bytes);
        return decoded && { ...decoded, userData: toBytes(decoded.userData) };
      },
    },
  };
}
