// Goal: the writes that a broker retries for an older client stay in order and pipelined.
// Method: simulated brokers, and a producer without idempotence that sends at a steady rate.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { atGateway, JOBS, nameOf } from '../../support/kafka-gateway-world.ts';
import { batchOf, pause, readAll } from '../../support/sim-broker.ts';

it('keeps writes in order when leadership moves from, past and to their broker', () =>
  atGateway(
    async ({ cluster, simulation, client }) => {
      const broker = cluster.broker(1);
      const transfer = (to: number) =>
        broker.transferLeadership({ topic: JOBS, partition: 0 }, nodeId(to));
      const sent: string[] = [];
      const responses: Promise<string>[] = [];
      const send = async (count: number): Promise<void> => {
        for (let left = count; left > 0; left -= 1) {
          const value = String(sent.length);
          sent.push(value);
          const response = client.ask('Produce', 7, {
            acks: -1,
            timeoutMs: 30_000,
            topicData: [{ name: JOBS, partitionData: [{ index: 0, records: [batchOf(value)] }] }],
          });
          responses.push(response.then((one) => nameOf(one.responses[0]!.partitionResponses[0]!)));
          await pause(simulation, 2);
        }
      };
      await transfer(1);
      for (const to of [2, 3, 1]) {
        await send(10);
        await Promise.all([transfer(to), send(30)]);
        expect(new Set(await Promise.all(responses))).toEqual(new Set(['ok']));
      }
      expect(await readAll(broker, JOBS, 0)).toEqual(sent);
    },
    { brokers: 3, settings: {} },
  ));

it.each([
  [1, 2],
  [2, 3],
  [2, 1],
])('keeps writes pipelined on slow disks after leadership moves from %i to %i', (from, to) =>
  atGateway(
    async ({ cluster, simulation, client }) => {
      const broker = cluster.broker(1);
      const tp = { topic: JOBS, partition: 0 };
      await broker.transferLeadership(tp, nodeId(from));
      for (const id of cluster.ids) simulation.disk(hostOf(id)).syncDelayMs = 200;
      const write = async (value: string) => {
        const sentMs = simulation.now;
        const { responses } = await client.ask('Produce', 7, {
          acks: -1,
          timeoutMs: 30_000,
          topicData: [{ name: JOBS, partitionData: [{ index: 0, records: [batchOf(value)] }] }],
        });
        return { name: nameOf(responses[0]!.partitionResponses[0]!), ms: simulation.now - sentMs };
      };
      const values = Array.from({ length: 200 }, (_, at) => String(at));
      const [results] = await Promise.all([
        Promise.all(
          values.map((value, at) => pause(simulation, at * 100).then(() => write(value))),
        ),
        pause(simulation, 2000).then(() => broker.transferLeadership(tp, nodeId(to))),
      ]);
      expect(results.filter(({ name }) => name !== 'ok')).toEqual([]);
      expect(await readAll(broker, JOBS, 0)).toEqual(values);
      expect(Math.max(...results.slice(100).map(({ ms }) => ms))).toBeLessThan(1000);
    },
    { brokers: 3, settings: {} },
  ),
);
