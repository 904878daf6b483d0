/** The script of a worker thread: one shard of the broker, on the real disk and clock. */
import { writeFileSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { runShardNode } from '../broker/shards/shard-node.ts';
import type { Timer } from '../platform/clock.ts';
import { SILENT_LOGGER } from '../platform/logger.ts';
import { installBackgroundCodecs } from './background-codecs.ts';
import { NodeClock } from './clock.ts';
import { NodeDisk } from './disk.ts';
import { followPulse } from './main-pulse.ts';
import { returnMemoryWhenIdle } from './memory-return.ts';
import { useNativeCrc32c } from './native-crc32c.ts';
import { NodeRandom } from './random.ts';
import { installRecordCodecs } from './record-codecs.ts';
import { channelOf, systemMs, type ShardThreadData } from './threads.ts';
import { freeBatchesYoung } from './young-batches.ts';

const { number, pulse, clockOffsetMs } = workerData as ShardThreadData;
const aheadMs = clockOffsetMs + systemMs() - performance.now();
const waitForMain = followPulse(pulse);

class BrokerClock extends NodeClock {
  /** The trace of a batch has times of both threads. */
  override monotonic(): number {
    return super.monotonic() + aheadMs;
  }

  override setTimer(delayMs: number, fire: () => void): Timer {
    return super.setTimer(delayMs, () => {
      waitForMain();
      fire();
    });
  }
}

try {
  // For `top -H` and the like.
  writeFileSync('/proc/thread-self/comm', `shard-${number}`);
} catch {
  // Only Linux has it.
}
// If it is missing, the main thread has said so.
await useNativeCrc32c(SILENT_LOGGER);
installRecordCodecs();
installBackgroundCodecs();
returnMemoryWhenIdle();
freeBatchesYoung();
runShardNode({
  channel: channelOf(parentPort!),
  clock: new BrokerClock(),
  random: new NodeRandom(),
  disk: new NodeDisk(process.platform, waitForMain),
});
