/**
 * Compares how Flotilla and Kafka handle incremental fetch sessions (KIP-227). The requests read
 * from topic `a`.
 */
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';

const VERSION = 12;

type Draft = RequestDraft<'Fetch'>;

export async function sessions(side: Side): Promise<void> {
  /**
   * Builds the topic list of a Fetch request. Each argument is the fetch offset of one partition,
   * starting with partition 0. Pass undefined to leave a partition out.
   */
  const from = (...offsets: (number | undefined)[]): Draft['topics'] => {
    const partitions = offsets.flatMap((fetchOffset, partition) =>
      fetchOffset === undefined ? [] : [{ partition, fetchOffset, partitionMaxBytes: 1e6 }],
    );
    return [{ topic: 'a', partitions }];
  };
  const ask = (title: string, more: Partial<Draft>) =>
    side.ask(title, 'Fetch', VERSION, {
      maxWaitMs: 50,
      minBytes: 1,
      maxBytes: 1e6,
      isolationLevel: 0,
      topics: [],
      ...more,
    });
  const { topics } = (await side.askQuietly('ListOffsets', 5, {
    replicaId: -1,
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  }))!;
  const end = topics[0]!.partitions[0]!.offset;
  const both = from(end, 0);
  const first = (await ask('a new session', { sessionId: 0, sessionEpoch: 0, topics: both }))!;
  const { sessionId } = first;
  await ask('nothing new', { sessionId, sessionEpoch: 1 });
  await ask('another offset', { sessionId, sessionEpoch: 2, topics: from(undefined, 3) });
  const forgottenTopicsData = [{ topic: 'a', partitions: [1] }];
  await ask('one partition removed', { sessionId, sessionEpoch: 3, forgottenTopicsData });
  await ask('an epoch that was already used', { sessionId, sessionEpoch: 3 });
  await ask('an epoch that is too high', { sessionId, sessionEpoch: 9 });
  await ask('the correct epoch after the wrong ones', { sessionId, sessionEpoch: 4 });
  await ask('the end of the session', { sessionId, sessionEpoch: -1, topics: both });
  await ask('a closed session', { sessionId, sessionEpoch: 5 });
}
