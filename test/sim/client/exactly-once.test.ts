// Goal: a consume-transform-produce application writes exactly one output per input, even though
// the test kills a leader, a coordinator or the application 20 times.
// Method: runs two instances of a program like the one in docs/guides/transactions.md against
// simulated brokers. Each kill happens at a random time after a transactional request. Set
// FLOTILLA_RUNS=100 to try more seeds.
import { expect, test } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../../../src/model/topic-partition.ts';
import { committedOffset } from '../../support/group-member.ts';
import { pause } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';
import {
  anyBroker,
  killLeader,
  offsetOf,
  producerOf,
  restart,
  to,
  type TransactionWorld,
  until,
  withTopics,
} from '../../support/transaction-clients.ts';
import { valuesIn } from '../../support/transaction-world.ts';

const GROUP = 'copy';
const PARTITIONS = [0, 1];
const KILLS = 20;
const INPUTS_A_KILL = 6;
const VICTIMS = ['app-1', 'out', TRANSACTIONS_TOPIC, 'app-2', GROUPS_TOPIC];
const SEEDS = Array.from({ length: Number(process.env['FLOTILLA_RUNS'] ?? 1) }, (_, at) => at + 1);
const PROTOCOLS = ['classic', 'consumer'] as const;
type Protocol = (typeof PROTOCOLS)[number];

/**
 * Starts one instance of the application. If its consumer crashes permanently, a new instance is
 * started on the same host.
 */
async function startApplication(
  world: TransactionWorld,
  host: string,
  groupProtocol: Protocol,
): Promise<void> {
  const kafka = clientIn(world, { host });
  const producer = await producerOf(kafka, { transactionalId: host, transactionTimeout: 20_000 });
  await producer.transaction(() => undefined);
  const consumer = kafka.consumer({
    groupId: GROUP,
    groupProtocol,
    sessionTimeout: 6000,
    heartbeatInterval: 1000,
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    if (!payload.restart) replace(world, host, groupProtocol);
  });
  await consumer.connect();
  await consumer.subscribe({ topics: ['in'], fromBeginning: true });
  await consumer.run({
    eachMessage: ({ topic, partition, message }) =>
      producer.transaction(async ({ send, sendOffsets }) => {
        // Use two partitions, so that a partially applied transaction would be visible.
        await Promise.all(
          PARTITIONS.map((one) =>
            send(to({ topic: 'out', partition: one }, String(message.value))),
          ),
        );
        await sendOffsets(offsetOf(GROUP, { topic, partition }, Number(message.offset) + 1));
      }),
  });
}

function replace(world: TransactionWorld, host: string, groupProtocol: Protocol): void {
  world.simulation.killNode(host);
  startApplication(world, host, groupProtocol).catch(() => replace(world, host, groupProtocol));
}

test.each(SEEDS.flatMap((seed) => PROTOCOLS.map((protocol) => [seed, protocol] as const)))(
  'a consume-transform-produce application writes each output exactly once despite repeated broker and application crashes (seed %i, group protocol %s)',
  (seed, groupProtocol) =>
    withTopics(
      async (world) => {
        const { simulation } = world;
        const random = simulation.random('kills');
        const source = await producerOf(world.kafka, { transactionalId: 'source' });
        await Promise.all(
          ['app-1', 'app-2'].map((host) => startApplication(world, host, groupProtocol)),
        );
        const inputs: string[] = [];
        for (let kill = 0; kill < KILLS; kill += 1) {
          const moment = deferred<void>();
          let left = random.integer(1, 3 * INPUTS_A_KILL);
          world.interceptor = (request, pass) => {
            const name = 'transaction' in request ? request.transaction : request;
            const isOfApplication =
              name && 'transactionalId' in name && name.transactionalId !== 'source';
            if (isOfApplication && (left -= 1) === 0) moment.resolve();
            return pass();
          };
          const values = Array.from({ length: INPUTS_A_KILL }, (_, at) => `${kill}.${at}`);
          inputs.push(...values);
          await source.transaction(({ send }) =>
            send({ topic: 'in', messages: values.map((value) => ({ value })) }),
          );
          await moment.promise;
          await pause(simulation, random.integer(0, 4));
          const victim = VICTIMS[kill % VICTIMS.length]!;
          if (victim.startsWith('app')) replace(world, victim, groupProtocol);
          else {
            const id = await killLeader(world, victim);
            await pause(simulation, random.integer(200, 2000));
            await restart(world, id);
          }
        }
        const hasNoLag = async (partition: number): Promise<boolean> => {
          const broker = anyBroker(world);
          const { offset } = await broker.listOffsets({
            topic: 'in',
            partition,
            at: { kind: 'latest' },
          });
          return (await committedOffset(broker, GROUP, 'in', partition)) === offset;
        };
        for (const partition of PARTITIONS)
          await until(world, () => hasNoLag(partition).catch(() => false));
        await until(world, async () => {
          const phases = ['Ongoing', 'PrepareCommit', 'PrepareAbort'] as const;
          const listed = anyBroker(world).transaction({ kind: 'list', phases, producerIds: [] });
          return listed.then(
            ({ transactions }) => transactions.length === 0,
            () => false,
          );
        });
        let aborted = 0;
        for (const partition of PARTITIONS) {
          const tp = { topic: 'out', partition };
          expect((await valuesIn(anyBroker(world), tp)).toSorted()).toEqual(inputs.toSorted());
          aborted +=
            (await valuesIn(anyBroker(world), tp, { readUncommitted: true })).length -
            inputs.length;
        }
        expect(aborted, 'kills that met an open transaction').toBeGreaterThan(0);
      },
      { seed, partitionCount: PARTITIONS.length, virtualMsMax: 900_000 },
    ),
);
