/**
 * Compares JSON over a bare WebSocket with `flotilla/client`.
 * Usage: `npm run bench -- json-socket [ROUNDS] [RECORDS] [--against OLD/dist/command/main.js]`.
 *
 * Both write records of 100 bytes with 1,000 sends in flight, one record per send, to one broker that
 * syncs. Both read them as the only member of a group, with up to 1,000 records in progress, and
 * from the first record to the last. Every round runs both, in alternating order, after a warm-up.
 * With `--against`, the JSON member is also compared with one on that build's broker.
 */
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { Kafka } from '../../src/client/index.ts';
import { takeTurns } from '../support/rounds.ts';
import { ratiosOf, showSpread } from '../support/statistics.ts';

const command = benchCommand('json-socket')
  .argument('[rounds]', 'number of rounds after one warm-up round', parseCount, 9)
  .argument('[records]', 'number of records', parseCount, 100_000)
  .option('--against <main.js>', 'another build')
  .parse();
const [ROUNDS, RECORDS] = command.processedArgs as [number, number];
const { against } = command.opts<{ against?: string }>();
const PARTITIONS = 3;
const IN_FLIGHT = 1000;
const VALUE = 'x'.repeat(100);

const settings = { 'default.replication.factor': 1, 'group.initial.rebalance.delay.ms': 0 };
await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
const kafka = new Kafka({ brokers: cluster.urls });
const urlOf = (topic: string, { urls } = cluster): string =>
  `${urls[0]}/v1/topics/${topic}/records`;
let groups = 0;

/** Measures the rate from the first call of `count` until the one that returns true. */
class Tally {
  private records = 0;
  private firstMs = 0;
  recordsPerSecond = 0;

  count(): boolean {
    if (this.records === 0) this.firstMs = performance.now();
    if ((this.records += 1) !== RECORDS) return false;
    this.recordsPerSecond = (RECORDS * 1000) / (performance.now() - this.firstMs);
    return true;
  }
}

async function writeWithClient(topic: string): Promise<number> {
  await using producer = kafka.producer();
  await producer.connect();
  const tally = new Tally();
  let sent = 0;
  const sender = async (): Promise<void> => {
    while (sent < RECORDS) {
      await producer.send({ topic, messages: [{ key: `key-${(sent += 1)}`, value: VALUE }] });
      tally.count();
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, sender));
  return tally.recordsPerSecond;
}

/** Calls `receive` with each frame. `ended` resolves with the rate when all records are counted. */
function open(url: string, receive: (frame: { ack?: string }) => void) {
  const socket = new WebSocket(url);
  const tally = new Tally();
  let failure = 'The socket has closed.';
  socket.on('message', (data: Buffer) => {
    const frame = JSON.parse(data.toString()) as { ack?: string; error?: { message: string } };
    if (frame.error) return void (failure = frame.error.message);
    receive(frame);
    if (tally.count()) socket.close();
  });
  const ended = once(socket, 'close').then(() => {
    if (tally.recordsPerSecond === 0) throw new Error(failure);
    return tally.recordsPerSecond;
  });
  return { socket, ended };
}

async function writeJson(topic: string, on = cluster): Promise<number> {
  let sent = 0;
  const send = (): void => {
    if (sent === RECORDS) return;
    socket.send(JSON.stringify({ id: (sent += 1), key: `key-${sent}`, value: VALUE }));
  };
  const { socket, ended } = open(urlOf(topic, on), send);
  await once(socket, 'open');
  for (let at = 0; at < IN_FLIGHT; at += 1) send();
  return ended;
}

async function readWithClient(topic: string): Promise<number> {
  const consumer = kafka.consumer({ groupId: `group-${(groups += 1)}`, groupProtocol: 'consumer' });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const tally = new Tally();
  await consumer.run({
    concurrency: IN_FLIGHT,
    eachMessage: async ({ message }) => {
      if (message.value!.toString() === VALUE && tally.count()) void consumer.disconnect();
    },
  });
  await consumer.closed;
  return tally.recordsPerSecond;
}

function readJson(topic: string, on = cluster): Promise<number> {
  const url = `${urlOf(topic, on)}?group=group-${(groups += 1)}&window=${IN_FLIGHT}`;
  const { socket, ended } = open(url, ({ ack }) => socket.send(JSON.stringify({ ack })));
  return ended;
}

type Run = (topic: string) => Promise<number>;

async function compare(title: string, topic: string, runs: [Run, Run]): Promise<void> {
  const [client, json] = await takeTurns(runs, { rounds: ROUNDS, warmUps: 1 }, (run) => run(topic));
  console.log(`${title}; median (min to max) of ${ROUNDS} rounds`);
  console.log(`  client, records/s: ${showSpread(client!)}`);
  console.log(`  JSON, records/s: ${showSpread(json!)}`);
  console.log(`  JSON / client: ${showSpread(ratiosOf(json!, client!), 2)}`);
}

for (const topic of ['written', 'read']) await cluster.createTopic(topic, PARTITIONS);
await compare('Writing', 'written', [writeWithClient, writeJson]);
await writeWithClient('read');
await compare('Reading in a group', 'read', [readWithClient, readJson]);
if (against !== undefined) {
  await using other = await ClusterProcesses.start({
    brokers: 1,
    settings,
    commandOf: () => against,
  });
  for (const on of [cluster, other]) {
    await on.createTopic('compared', PARTITIONS);
    await writeJson('compared', on);
  }
  const [own, theirs] = await takeTurns([cluster, other], { rounds: ROUNDS, warmUps: 3 }, (on) =>
    readJson('compared', on),
  );
  console.log(`A JSON member, this build / the other: ${showSpread(ratiosOf(own!, theirs!), 2)}`);
}
