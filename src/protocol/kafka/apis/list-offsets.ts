import { defineApi } from '../api-definition.ts';
import { int16, int32, int64, int8, string, structs } from '../message-schema-dsl.ts';

/**
 * Negative timestamps have special meanings:
 *
 *   -1          the latest offset
 *   -2          the earliest offset
 *   -3          the offset with the highest timestamp (from v7)
 *   -4, -5, -6  tiered storage offsets (from v8, v9 and v11)
 *
 * v2 adds isolation levels, v4 adds leader epochs, and v10 adds a timeout.
 */
export const listOffsets = defineApi({
  key: 2,
  name: 'ListOffsets',
  versions: '1-11',
  flexibleFrom: 6,
  request: {
    replicaId: int32(),
    isolationLevel: int8({ versions: '2+' }),
    topics: structs({
      name: string(),
      partitions: structs({
        partitionIndex: int32(),
        currentLeaderEpoch: int32({ versions: '4+', default: -1 }),
        timestamp: int64(),
      }),
    }),
    timeoutMs: int32({ versions: '10+' }),
  },
  response: {
    throttleTimeMs: int32({ versions: '2+', default: 0 }),
    topics: structs({
      name: string(),
      partitions: structs({
        partitionIndex: int32(),
        errorCode: int16(),
        timestamp: int64({ default: -1 }),
        offset: int64({ default: -1 }),
        leaderEpoch: int32({ versions: '4+', default: -1 }),
      }),
    }),
  },
});
