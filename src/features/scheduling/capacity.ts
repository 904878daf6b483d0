/**
 * Applies the limits on pending records in one partition of the internal topic. A partition can
 * always use its equal share of a limit. It can use more while the total of all partitions is within
 * the limit, because one key's records are all in one partition.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { STATE_COSTS } from '../../model/state-costs.ts';
import type { StateLimit } from '../../model/state-limit.ts';
import { SCHEDULER_COUNT } from '../../record/schedule-placement.ts';
import { countedBytes } from './records.ts';
import type { Usage } from './requests.ts';
import type { SchedulerState } from './scheduler-state.ts';

export interface CapacityModules {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
  readonly stateMemory: StateLimit;
}

export interface Growth {
  readonly topicId: string;
  readonly topic: string;
  readonly changes: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[];
  readonly version: number;
  /** What the request will remove from other partitions. */
  readonly replaced: Usage;
}

/** The room beyond a partition's share, as a part of it, that is kept for topics with few records. */
const RESERVE = 0.1;
/** A replacement may be larger by a token without counting as growth. */
const TOKEN_BYTES_MAX = 42;

export class Capacity {
  private readonly modules: CapacityModules;
  /** If the partition has grown beyond its share, the reserve begins at this number of records. */
  private grownTo = Infinity;

  constructor(modules: CapacityModules) {
    this.modules = modules;
  }

  /**
   * Throws if the records do not fit. Returns false if that depends on `elsewhere`, the usage of the
   * other partitions, and it is undefined. A request that adds nothing is never rejected.
   */
  admit(state: SchedulerState, growth: Growth, elsewhere: Usage | undefined): boolean {
    const { index } = state;
    const { topicId, topic, replaced } = growth;
    const { config, image, stateMemory } = this.modules;
    const { scheduledRecordsMax: recordsMax, scheduledTopicBytesMax: bytesMax } = config;
    const added = addedBy(growth, state);
    const net = {
      records: added.records - replaced.records,
      bytes: added.bytes - replaced.bytes - replaced.records * TOKEN_BYTES_MAX,
    };
    const bytes = net.records * STATE_COSTS.scheduledRecord;
    const refusal = bytes > 0 && stateMemory.refusal('scheduled-records', { bytes });
    if (refusal) throw new BrokerError('POLICY_VIOLATION', refusal);
    const used = state.usageOf(topicId);
    const total = index.size + added.records;
    const share = Math.ceil(recordsMax / SCHEDULER_COUNT);
    this.grownTo = Math.min(this.grownTo, index.size);
    const freeAfter = Math.max(share, this.grownTo) + Math.ceil(share * RESERVE) - total;
    // Restored records were accepted before, possibly in another order, so only their total counts.
    const target = image().topicById(topicId as Uuid);
    const isRestored = target !== undefined && isRestoring(image(), target);
    // A topic may have only as many records as remain free in the reserve, so it cannot stop the
    // others. Its first record may take the last free place.
    const freeMin = isRestored || total <= share ? 0 : used.records + added.records - 1;
    const exceedsCount = added.records > 0 && freeAfter < freeMin;
    const exceedsSize =
      !isRestored &&
      added.bytes > 0 &&
      bytesMax >= 0 &&
      used.bytes + added.bytes > Math.ceil(bytesMax / SCHEDULER_COUNT);
    if (!exceedsCount && !exceedsSize) return true;
    if (elsewhere === undefined) return false;
    // The shares that partitions use without asking can bring a total to almost twice its limit.
    // Records must still be able to change their partition then, and to be restored.
    const countMax = recordsMax * (net.records <= 0 || isRestored ? 2 : 1);
    if (exceedsCount && index.size + elsewhere.records + net.records > countMax)
      throw limitReached(topic, `scheduled.records.max, which is ${recordsMax}`);
    const sizeMax = bytesMax * (net.bytes <= 0 ? 2 : 1);
    if (exceedsSize && used.bytes + elsewhere.bytes + net.bytes > sizeMax)
      throw limitReached(topic, `scheduled.topic.bytes.max, which is ${bytesMax}`);
    if (exceedsCount) this.grownTo = total;
    return true;
  }
}

function addedBy({ changes, version }: Growth, { index }: SchedulerState): Usage {
  const added = { records: 0, bytes: 0 };
  // Equal ids share one key object, and the last of them wins.
  for (const [key, value] of new Map(changes.map((one) => [one.key, one.value]))) {
    const replaced = index.find(key);
    if (replaced === undefined) added.records += 1;
    added.bytes += countedBytes(key, value, version);
    if (replaced !== undefined) added.bytes -= index.bytesOf(replaced) + TOKEN_BYTES_MAX;
  }
  return added;
}

function limitReached(topic: string, setting: string): BrokerError {
  return new BrokerError(
    'POLICY_VIOLATION',
    `Topic ${topic} has reached its limit of scheduled records; cancel some, or raise ${setting}.`,
  );
}
