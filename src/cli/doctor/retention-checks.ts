import type { BrokerApi } from '../../api/broker-api.ts';
import type { RetentionDelay } from '../../api/views/brokers.ts';
import { showDuration } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import { ok, problem, type Check, unknown } from './check-result.ts';
import { failuresIn } from '../../cluster/query-result.ts';

/** Says where retention waits for the brokers' clocks, or for a timestamp in the future. */
export async function retentionChecks(broker: Pick<BrokerApi, 'ask'>): Promise<Check[]> {
  const loads = await broker.ask(listLoads, {});
  const blocked = loads.flatMap((load) => ('own' in load ? (load.own.blockedRetention ?? []) : []));
  // Replicas roll their segments at different offsets, and a trim must pass the highest.
  blocked.sort((a, b) => a.endOffset - b.endOffset);
  const highest = new Map(blocked.map((one) => [one.partition, one]));
  const checks = Array.from(highest.values(), ({ partition, timestamp, endOffset }) => {
    const slash = partition.lastIndexOf('/');
    const topic = shellOperand(partition.slice(0, slash));
    const trim = `${topic} --partition ${partition.slice(slash + 1)} --before ${endOffset}`;
    return problem(
      { name: 'retention' },
      `retention.ms deletes nothing in ${partition}, because one of its oldest records is dated ${timestamp}.`,
      `correct the clock of the producer or the broker. Then delete that record's whole segment, once its other records are no longer needed: npx flotilla topic trim ${trim}`,
    );
  });
  const silent = failuresIn(loads).map(({ nodeId, reason }) =>
    unknown(
      { name: 'retention', broker: nodeId },
      `Retention on broker ${nodeId} was not checked: ${reason}`,
    ),
  );
  const delays = loads.flatMap((load) =>
    'own' in load && load.own.retentionDelay
      ? checkDelay(load.nodeId, load.own.retentionDelay)
      : [],
  );
  return [...checks, ...delays, ...silent];
}

function checkDelay(broker: number, delay: RetentionDelay): Check {
  const where = { name: 'retention', broker };
  const waits = `Retention on broker ${broker} is waiting`;
  // This follows every long stop of a cluster, and the clock check reports a wrong clock.
  if (delay.cause === 'skipped-time') {
    return ok(
      where,
      `${waits} for up to ${showDuration(delay.leftMs)}, because the date skipped ${showDuration(delay.skippedMs)} in a stop or a clock jump.`,
    );
  }
  const start = 'start the brokers that are down';
  return delay.cause === 'no-majority'
    ? problem(
        where,
        `${waits} for a majority of the machines to report their time.`,
        `${start}, and remove any that is gone for good: npx flotilla broker remove ID`,
      )
    : problem(
        where,
        `Retention on broker ${broker} goes by the earlier clocks and may be late, because no majority agrees on the time.`,
        `synchronize the clocks with NTP, and ${start}`,
      );
}
