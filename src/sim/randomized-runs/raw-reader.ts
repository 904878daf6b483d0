/** Simulated consumers that call the broker API directly, without using the client library. */
import type { Broker } from '../../broker/broker.ts';
import { BrokerError } from '../../model/errors.ts';
import type { SimRandom } from '../sim-random.ts';
import type { PartitionHistory, ReadRecord } from './partition-history.ts';
import { recordsOf } from './partition-history.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';

/** Reads sequentially from its current offset, as a consumer does. */
export class RawReader {
  private readonly world: SwarmWorld;
  private readonly history: PartitionHistory;
  private readonly partition: number;
  private next = 0;

  constructor(world: SwarmWorld, history: PartitionHistory, partition: number) {
    this.world = world;
    this.history = history;
    this.partition = partition;
  }

  async run(number: number): Promise<void> {
    const { world, history } = this;
    const random = world.simulation.random(`swarm/reader-${history.name}-${number}`);
    while (!world.isOver) {
      const broker = world.fleet.pick(random);
      if (broker === undefined) {
        await pause(world, 50);
        continue;
      }
      const work = random.chance(0.1) ? this.ask(broker, random) : this.readNext(broker);
      await within(
        world,
        work.catch((error: unknown) => noteBroken(world, error)),
        3000,
      );
      await pause(world, world.pace * random.integer(0, 60));
    }
  }

  private async readNext(broker: Broker): Promise<void> {
    const from = this.next;
    const request = { topic: TOPIC, partition: this.partition };
    const { history } = this;
    const shownWhenAsked = history.asking();
    try {
      const sizes = { bytesMin: 1, bytesMax: 10_000, waitMsMax: 100 };
      const fetched = await broker.fetch({
        ...request,
        offset: from,
        ...sizes,
      });
      history.fetched(fetched, shownWhenAsked);
      // Ignore the records of a response that arrived after the reader had given up on it and moved
      // on.
      if (this.next === from) this.take(recordsOf(fetched.batches, from));
    } catch (error) {
      checkRefusal(error, 'fetch', 'OFFSET_OUT_OF_RANGE');
      if (!(error instanceof BrokerError) || error.logRange === undefined) return;
      history.outOfRange(from, error.logRange.startOffset);
      await this.goToStart(broker);
    }
  }

  private take(records: readonly ReadRecord[]): void {
    for (const record of records) {
      this.history.read(record, this.next);
      this.next = record.offset + 1;
    }
  }

  /** Skips to the log start after retention has deleted the next records. */
  private async goToStart(broker: Broker): Promise<void> {
    const { history, partition } = this;
    try {
      const listed = await broker.listOffsets({
        topic: TOPIC,
        partition,
        at: { kind: 'earliest' },
      });
      history.logStartSeen(listed.offset ?? 0);
      this.next = Math.max(this.next, listed.offset ?? 0);
    } catch (error) {
      checkRefusal(error, 'earliest');
    }
  }

  private ask(broker: Broker, random: SimRandom): Promise<void> {
    return random.chance(0.3) ? this.askByTime(broker, random) : this.askLatest(broker);
  }

  /**
   * Looks up an offset by timestamp. Producers have their own clocks, so the result cannot be
   * predicted. This only checks that the lookup succeeds or is rejected cleanly.
   */
  private async askByTime(broker: Broker, random: SimRandom): Promise<void> {
    const { partition } = this;
    const at = { kind: 'timestamp', timestampMs: random.integer(0, 1001) } as const;
    try {
      await broker.listOffsets({ topic: TOPIC, partition, at });
    } catch (error) {
      checkRefusal(error, 'by time');
    }
  }

  private async askLatest(broker: Broker): Promise<void> {
    const { history, partition } = this;
    const endWhenAsked = history.acknowledgedEnd;
    try {
      const listed = await broker.listOffsets({
        topic: TOPIC,
        partition,
        at: { kind: 'latest' },
      });
      history.latestListed(listed.offset ?? 0, endWhenAsked);
    } catch (error) {
      checkRefusal(error, 'latest');
    }
  }
}
