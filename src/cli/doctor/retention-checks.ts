import type { BrokerApi } from '../../api/broker-api.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import { problem, type Check, unknown } from './check-result.ts';
import { failuresIn } from '../../cluster/query-result.ts';

/** Names the partitions whose retention is blocked by a timestamp in the future. */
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
      `correct the producer's timestamps. Then delete that record's whole segment, once its other records are no longer needed: npx flotilla topic trim ${trim}`,
    );
  });
  const silent = failuresIn(loads).map(({ nodeId, reason }) =>
    unknown(
      { name: 'retention', broker: nodeId },
      `Retention on broker ${nodeId} was not checked: ${reason}`,
    ),
  );
  return [...checks, ...silent];
}
