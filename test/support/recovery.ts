import type { BrokerApi } from '../../src/api/broker-api.ts';
import type { LostPartition } from '../../src/api/recovery-plan.ts';
import { recoverCluster } from '../../src/broker/admin-operation-registry.ts';
import { BrokerError } from '../../src/model/errors.ts';
import type { NodeId } from '../../src/model/ids.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import { pause } from './sim-broker.ts';

const STEPS_MAX = 300;

/** Does what `flotilla cluster recover --yes` does, and returns the recovered partitions. */
export async function recover(
  broker: Pick<BrokerApi, 'ask'>,
  simulation: Simulation,
  named?: readonly NodeId[],
): Promise<LostPartition[]> {
  const lost = named ?? (await broker.ask(recoverCluster, {})).lost;
  const recovered: LostPartition[] = [];
  let last: unknown;
  for (let step = 0; step < STEPS_MAX; step += 1) {
    try {
      const plan = await broker.ask(recoverCluster, { lost });
      recovered.push(...plan.recovered);
      if (!plan.isUnfinished) return recovered;
      last = JSON.stringify(plan);
    } catch (error) {
      if (!(error instanceof BrokerError) || !error.retriable) throw error;
      last = error.message;
    }
    await pause(simulation, 200);
  }
  throw new Error(`the recovery did not finish: ${String(last)}`);
}
