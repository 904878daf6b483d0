/**
 * The further threads of a simulated broker. Their shards run in the one thread of the simulation, and each message between
 * two of them takes a moment. They use the broker's clock and disk, so they stop and die with it.
 */
import { runShardNode, type ShardNodeModules } from '../broker/shards/shard-node.ts';
import type { Shard } from '../host/shard.ts';
import type { Clock } from '../platform/clock.ts';
import type { Random } from '../platform/random.ts';
import type { Channel, Thread, Threads } from '../platform/threads.ts';

const DELAY_US_MAX = 200;
/** One message in so many finds its thread busy, so that disks and other brokers overtake it. */
const LATE_ONE_IN = 50;
const LATE_US_MAX = 20_000;

export class SimThreads implements Threads {
  /** Those that have started. */
  readonly shards: Shard[] = [];
  private readonly modules: Omit<ShardNodeModules, 'channel'>;

  constructor(modules: Omit<ShardNodeModules, 'channel'>) {
    this.modules = modules;
  }

  start(): Thread {
    const [here, there] = channelPair(this.modules);
    runShardNode({ ...this.modules, channel: there, started: (shard) => this.shards.push(shard) });
    return { channel: here, end: () => Promise.resolve() };
  }

  fail(reason: string): void {
    throw new Error(reason);
  }
}

interface World {
  readonly clock: Clock;
  readonly random: Random;
}

export function channelPair(world: World): readonly [Channel, Channel] {
  const [forth, back] = [new Way(world), new Way(world)];
  const end = (out: Way, from: Way): Channel => ({
    send: (message) => out.send(message),
    handle: (receive) => void (from.receive = receive),
    atEndOfTurn: (task) => void world.clock.setTimer(0, task),
  });
  return [end(forth, back), end(back, forth)];
}

class Way {
  receive!: (message: Uint8Array) => void;
  private readonly world: World;
  private readonly messages: Uint8Array[] = [];
  private dueMs = 0;

  constructor(world: World) {
    this.world = world;
  }

  send(message: Uint8Array): void {
    const { clock, random } = this.world;
    const nowMs = clock.monotonic();
    const usMax = random.integer(1, LATE_ONE_IN) === 1 ? LATE_US_MAX : DELAY_US_MAX;
    this.dueMs = Math.max(this.dueMs, nowMs + random.integer(1, usMax) / 1000);
    this.messages.push(message);
    // Whichever timer is first brings the oldest message.
    clock.setTimer(this.dueMs - nowMs, () => this.receive(this.messages.shift()!));
  }
}
