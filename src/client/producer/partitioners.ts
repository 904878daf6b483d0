/**
 * Chooses a record's partition. Both partitioners use the partition that the message specifies, or
 * else the hash of its key. Records without a key go round-robin over the partitions that have a
 * leader, from a random start. The partitioners differ only in the hash.
 */
import { murmur2 } from '../../record/murmur2.ts';
import type { Random } from '../../platform/random.ts';
import type {
  ICustomPartitioner,
  Message,
  PartitionerArgs,
  PartitionMetadata,
} from '../types/producer.ts';
import { encodeKey } from './encode-message.ts';

/**
 * A function that chooses the partition for a message. It receives the message exactly as the
 * application passed it, and its key as bytes if the caller has already encoded that.
 */
export type Partitioner = (
  args: Omit<PartitionerArgs, 'message'> & { readonly message: Message },
  encodedKey?: Uint8Array | null,
) => number;

const POSITIVE_MASK = 0x7fff_ffff;
/**
 * The number of topics whose round-robin position is remembered. An evicted topic restarts at a
 * random position.
 */
const TOPICS_MAX = 256;

/**
 * Uses Java's hash, so a key goes to the same partition as with Java, librdkafka with murmur2, and
 * kafkajs 2.
 */
export function defaultPartitioner(random: Random): Partitioner {
  return partitionerOf(murmur2, random);
}

/**
 * The partitioner that kafkajs used before version 2.0. It is meant for topics that were written by
 * those versions.
 */
function legacyPartitioner(random: Random): Partitioner {
  return partitionerOf(legacyMurmur2, random);
}

/** Creates the equivalent of the `Partitioners` object that kafkajs exports. */
export function createPartitioners(random: Random): {
  DefaultPartitioner: ICustomPartitioner;
  LegacyPartitioner: ICustomPartitioner;
  JavaCompatiblePartitioner: ICustomPartitioner;
} {
  const DefaultPartitioner = (): Partitioner => defaultPartitioner(random);
  const LegacyPartitioner = (): Partitioner => legacyPartitioner(random);
  return { DefaultPartitioner, LegacyPartitioner, JavaCompatiblePartitioner: DefaultPartitioner };
}

function partitionerOf(hash: (key: Uint8Array) => number, random: Random): Partitioner {
  const turns = new Map<string, number>();

  const nextTurn = (topic: string): number => {
    const turn = (turns.get(topic) ?? random.uint32()) + 1;
    turns.delete(topic);
    turns.set(topic, turn);
    if (turns.size > TOPICS_MAX) turns.delete(turns.keys().next().value!);
    return turn & POSITIVE_MASK;
  };

  return ({ topic, partitionMetadata, message }, encodedKey) => {
    const named = namedPartition(message);
    if (named !== undefined) return named;
    const { key } = message;
    if (key !== null && key !== undefined) {
      return (hash(encodedKey ?? encodeKey(key)) & POSITIVE_MASK) % partitionMetadata.length;
    }
    const turn = nextTurn(topic);
    const choice = partitionMetadata.every(hasLeader) ? partitionMetadata : led(partitionMetadata);
    return choice[turn % choice.length]!.partitionId;
  };
}

function hasLeader({ leader }: PartitionMetadata): boolean {
  return leader >= 0;
}

/** Returns the partitions that have a leader, or all partitions if none has a leader. */
function led(partitions: PartitionMetadata[]): PartitionMetadata[] {
  const available = partitions.filter(hasLeader);
  return available.length > 0 ? available : partitions;
}

function namedPartition({ partition }: Message): number | undefined {
  return partition ?? undefined;
}

/**
 * The hash of kafkajs before 2.0: a murmur2 that multiplies in floating point instead of 32 bits,
 * and mixes in the last one to three bytes twice. It differs from Java's, but existing keys must
 * stay in their partitions.
 */
const SEED = 0x9747b28c;
const M = 0x5bd1e995;

function legacyMurmur2(bytes: Uint8Array): number {
  const { length } = bytes;
  const byteAt = (at: number): number => bytes[at] ?? 0;
  let h = SEED ^ length;
  for (let at = 0; at < length; at += 4) {
    let k = byteAt(at) + (byteAt(at + 1) << 8) + (byteAt(at + 2) << 16) + (byteAt(at + 3) << 24);
    k *= M;
    k ^= k >>> 24;
    k *= M;
    h *= M;
    h ^= k;
  }
  const rest = length % 4;
  if (rest > 0) {
    for (let i = rest - 1; i >= 0; i -= 1) h ^= byteAt(length - rest + i) << (8 * i);
    h *= M;
  }
  h ^= h >>> 13;
  h *= M;
  return h ^ (h >>> 15);
}
