/** Calls the application's `startAt` for each partition that the member gets. */
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { Condition } from '../../platform/timers.ts';
import { requireTopicMetadata } from '../cluster/topic-requests.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { HandlerCall } from './handler-call.ts';
import { HandlerFailure, type Setback } from './handler-failure-policy.ts';
import type { PartitionWorker } from './partition-worker.ts';
import type { Positions } from './positions.ts';
import type { RecordInvoker } from './record-invoker.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';

/** How often a partition checks whether its member may still own it. */
const LEASE_CHECK_MS = 100;

export class StartOffsets {
  private readonly context: ConsumerContext;
  private readonly invoker: RecordInvoker;
  private readonly startAt: (tp: TopicPartition) => unknown;
  private readonly stopped: Condition;
  /** The positions of each partition's last assignment. */
  private readonly earlier = new TopicPartitionMap<Positions>();

  constructor(context: ConsumerContext, invoker: RecordInvoker, startAt: StartOffsets['startAt']) {
    this.context = context;
    this.invoker = invoker;
    this.startAt = startAt;
    this.stopped = new Condition(context.platform.clock);
  }

  /**
   * Retries like a handler, and calls `waits` after each failure. Resolves with undefined for the
   * group's offset, or if the worker has stopped. Rejects if the consumer must stop.
   */
  async of(
    worker: PartitionWorker,
    positions: Positions,
    waits: () => void,
  ): Promise<number | undefined> {
    const { tp } = worker;
    // Once the group has moved on in a new topic, a stored offset may well be from there.
    const earlierId = positions.committedOf(tp) ? undefined : this.earlier.get(tp)?.topicIdOf(tp);
    for (let failures = 0; !worker.isStopped;) {
      // `startAt` may claim the partition in a database, so only its owner may call it.
      const result = worker.isRevoked ? undefined : await this.attempt(worker, failures, earlierId);
      if (result?.kind === 'stop') throw result.error;
      if (result?.kind === 'offset' && !worker.isRevoked) {
        this.earlier.set(tp, positions);
        return result.offset;
      }
      if (worker.isStopped) break;
      if (result?.kind === 'retry') failures += 1;
      waits();
      await this.stopped.wait({
        timeoutMs: result?.kind === 'retry' ? result.delayMs : LEASE_CHECK_MS,
      });
    }
    return undefined;
  }

  /** Ends the backoffs, which would keep the process alive. Call it after the workers have stopped. */
  stop(): void {
    this.stopped.notifyAll();
  }

  private async attempt(
    worker: PartitionWorker,
    failures: number,
    earlierId: Uuid | undefined,
  ): Promise<Setback | { readonly kind: 'offset'; readonly offset: number | undefined }> {
    const { tp } = worker;
    const call = (worker.call = new HandlerCall(tp, undefined));
    try {
      const given = await this.startAt({ topic: tp.topic, partition: tp.partition });
      if (given == null || worker.isStopped) return { kind: 'offset', offset: undefined };
      const result = await this.check(tp, given);
      if (result.kind !== 'offset' || !result.offset || earlierId === undefined) return result;
      // A group whose offsets have expired does not know its topic's id, so ask a broker.
      const [topic] = await this.context.cluster.request('Metadata', async (broker) =>
        requireTopicMetadata(await broker.describeTopics([tp.topic])),
      );
      if (topic?.topicId === earlierId) return result;
      return { kind: 'stop', error: staleOffset(tp, result.offset) };
    } catch (error) {
      // Nothing is moved or split, because a consumer with `startAt` has no retry topics.
      return (await this.invoker.failed({
        worker,
        call,
        error,
        failures,
        record: undefined,
      })) as Setback;
    } finally {
      worker.call = undefined;
    }
  }

  private async check(tp: TopicPartition, given: unknown): ReturnType<StartOffsets['attempt']> {
    const about = showTopicPartition(tp);
    const stop = (cause: Error): Setback => ({
      kind: 'stop',
      error: new HandlerFailure(cause, { cause }),
    });
    let offset: number;
    try {
      offset = wholeNumber(`result of startAt for ${about}`, given, 0);
    } catch (error) {
      return stop(error as Error);
    }
    const { offset: end = 0 } = await this.context.cluster.request('ListOffsets', (broker) =>
      broker.listOffsets({ ...tp, at: { kind: 'latest' } }),
    );
    if (offset <= end) return { kind: 'offset', offset };
    return stop(
      new KafkaJSNonRetriableError(
        `startAt returned offset ${offset}, which is beyond the end of ${about} at ${end}. If the topic was recreated or restored, reset the stored offset.`,
      ),
    );
  }
}

function staleOffset(tp: TopicPartition, offset: number): Error {
  return new HandlerFailure(
    `The topic was deleted and created again, but startAt returned offset ${offset} for ${showTopicPartition(tp)}, which would skip records of the new topic. Reset the stored offsets.`,
  );
}
