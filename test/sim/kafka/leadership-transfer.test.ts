// Goal: a leadership transfer does not reorder the writes that a broker retries for an older client.
// Method: simulated brokers, and a producer without idempotence that sends a request every 2 ms.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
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
