import type { BrokerApi } from '../../api/broker-api.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import { problem, type Check } from './check-result.ts';

/** Names the partitions whose retention is blocked by a timestamp in the future. */
export async function retentionChecks(broker: Pick<BrokerApi, 'ask'>): Promise<Check[]> {
  const loads = await broker.ask(listLoads, {});
  const blocked = loads.flatMap((load) => ('own' in load ? (load.own.blockedRetention ?? []) : []));
  const timestamps = new Map(blocked.map(({ partition, timestamp }) => [partition, timestamp]));
  return Array.from(timestamps, ([partition, timestamp]) => {
    const topic = shellOperand(partition.slice(0, partition.lastIndexOf('/')));
    return problem(
      { name: 'retention' },
      `retention.ms deletes nothing in ${partition}, because one of its oldest records is dated ${timestamp}.`,
      `correct the producer's timestamps, and delete the old records: npx flotilla topic trim ${topic} --before OFFSET`,
    );
  });
}
