// Goal: a librdkafka producer writes each record once and in order across a leader failover.
// Method: real processes, `kill -9`, and kcat. For the full-size run, and for kafkajs with its
// default retries, use `npm run suite -- scale kafka-idempotent kafka-failover`.
import { describe, expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { hasKcat, runIdempotentKcat } from './kcat-idempotent.ts';

describe.skipIf(!hasKcat())('an idempotent producer of librdkafka (kcat)', () => {
  it('writes every record exactly once and in order when the partition leader is killed', async () => {
    await using cluster = await ClusterProcesses.start();
    const size = { kills: 1, linesBetween: 100, downMs: 0 };
    const { records } = await runIdempotentKcat(cluster, size);
    expect(records).toBe(200);
  });
});
