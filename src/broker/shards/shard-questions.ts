/** The questions of operations that are about replicas. With several threads each shard answers for its own. */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { BrokerQuestion, ShardQuestion } from '../operations/answering-broker.ts';
import { ownLags, type ReplicaLags } from '../operations/list-lags.ts';
import { ownLoad, type Load } from '../operations/list-loads.ts';
import { ownSizes, type OwnSizes, type TopicSize } from '../operations/log-sizes.ts';
import { oldestOf, ownOpen } from '../operations/open-transactions.ts';
import { ownServer } from '../operations/raft-group.ts';
import { appendOnce } from '../schedule/append-once.ts';

export type SplitQuestion<Asked = unknown, Own = unknown> = {
  readonly name: string;
  readonly question: ShardQuestion<Asked, Own>;
} & (
  | /** The main thread's answer comes first. */ { join(parts: readonly Own[]): Own }
    /** Only the shard with this partition is asked. */
  | { partitionOf(asked: Asked): TopicPartition }
);

function split<Asked, Own>(question: SplitQuestion<Asked, Own>): SplitQuestion {
  return question;
}

const QUESTIONS = [
  split({ name: 'load', question: ownLoad, join: joinLoads }),
  split({ name: 'lags', question: ownLags, join: joinLags }),
  split({ name: 'sizes', question: ownSizes, join: joinSizes }),
  split({ name: 'open', question: ownOpen, join: (parts) => oldestOf(parts.flat()) }),
  split({ name: 'server', question: ownServer, partitionOf: (tp) => tp }),
  split({ name: 'append-scheduled', question: appendOnce, partitionOf: (request) => request }),
];

/** Undefined if the main thread knows the whole answer. */
export function splitOf<Asked, Own>(
  question: BrokerQuestion<Asked, Own>,
): SplitQuestion<Asked, Own> | undefined {
  return QUESTIONS.find((one) => one.question === question) as SplitQuestion<Asked, Own>;
}

export function questionNamed(name: string): ShardQuestion {
  return QUESTIONS.find((one) => one.name === name)!.question;
}

function joinLoads(parts: readonly Load[]): Load {
  const obstacle = parts.find((part) => part.obstacle)?.obstacle;
  const stuck = parts.flatMap(({ uncompacted }) => uncompacted ?? []);
  const others = stuck.reduce((sum, one) => sum + 1 + one.others, -1);
  return {
    ...parts[0]!,
    leads: parts.reduce((sum, { leads }) => sum + leads, 0),
    ...(obstacle && { obstacle }),
    ...(stuck[0] && { uncompacted: { ...stuck[0], others } }),
  };
}

function joinLags(parts: readonly ReplicaLags[]): ReplicaLags {
  const lags = new Map<string, ReplicaLags[string]>();
  for (const [topic, rows] of parts.flatMap((part) => Object.entries(part))) {
    lags.set(topic, { ...lags.get(topic), ...rows });
  }
  return Object.fromEntries(lags);
}

function joinSizes(parts: readonly OwnSizes[]): OwnSizes {
  const topics = new Map<string, TopicSize>();
  for (const size of parts.flat()) {
    if (!('topic' in size)) continue;
    const before = topics.get(size.topic);
    topics.set(size.topic, before === undefined ? size : sumOf(before, size));
  }
  return [...parts.flat().filter((size) => !('topic' in size)), ...topics.values()];
}

function sumOf(a: TopicSize, b: TopicSize): TopicSize {
  return {
    ...{ ...a, ...b },
    partitions: a.partitions + b.partitions,
    records: a.records + b.records,
    written: a.written + b.written,
    sizeBytes: a.sizeBytes + b.sizeBytes,
  };
}
