/** A client library in a process of its own (bench/clients). */
import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { CliError } from '../../src/cli/cli-error.ts';
import { BATCHES, type ClientOrder, type ClientResult } from '../clients/library.ts';
import type { Load, Pace } from '../run/row.ts';
import type { FlotillaPlace } from '../systems/flotilla.ts';

const PROGRAM = fileURLToPath(new URL('../clients/process.ts', import.meta.url));
const RECORDS_READ_PER_SECOND = 20_000;

type Library = ClientOrder['library'];

export function javascriptProducer(
  library: Library,
  name: string,
  shape = BATCHES,
): Load<FlotillaPlace> {
  return {
    name,
    extraSeconds: 2,
    async run(place, pace) {
      const topic = await makeTopic(place);
      return await runClient(orderOf(place, library, { topic, kind: 'produce', shape, ...pace }));
    },
  };
}

export function javascriptConsumer(library: Library, name: string): Load<FlotillaPlace> {
  return {
    name,
    extraSeconds: 12,
    async run(place, pace) {
      const topic = await makeTopic(place);
      const records = Math.ceil((RECORDS_READ_PER_SECOND * pace.measureMs) / 1000);
      // All libraries read the same batches.
      await runClient(orderOf(place, 'flotilla', { topic, kind: 'produce', ...pace, records }));
      return await runClient(orderOf(place, library, { topic, kind: 'read', ...pace, records }));
    },
  };
}

type What = Pace &
  Pick<ClientOrder, 'topic' | 'kind'> &
  Partial<Pick<ClientOrder, 'records' | 'shape'>>;

function orderOf(place: FlotillaPlace, library: Library, what: What): ClientOrder {
  const servers = library === 'flotilla' ? place.urls : place.addresses.split(',');
  return { library, servers, records: 0, shape: BATCHES, ...what };
}

async function makeTopic(place: FlotillaPlace): Promise<string> {
  const topic = `client-${Date.now().toString(36)}`;
  await place.createTopic(topic, 1);
  return topic;
}

function runClient(order: ClientOrder): Promise<ClientResult> {
  const child = fork(PROGRAM, [JSON.stringify(order)], {
    execArgv: ['--import', 'tsx'],
    env: { ...process.env, KAFKAJS_NO_PARTITIONER_WARNING: '1' },
  });
  return new Promise((resolve, reject) => {
    child.once('message', (result) => resolve(result as ClientResult));
    child.once('exit', () => reject(new CliError(`The client ${order.library} ended early.`)));
  });
}
