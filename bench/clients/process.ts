/** One client in a process of its own, so that its CPU is its own: measures what its order says, and tells its parent. */
import { flotillaLibrary, kafkajsLibrary } from './kafkajs-shaped.ts';
import type { ClientLibrary, ClientOrder, ClientResult } from './library.ts';
import { platformaticLibrary } from './platformatic.ts';

const LIBRARIES = {
  flotilla: flotillaLibrary,
  kafkajs: kafkajsLibrary,
  platformatic: platformaticLibrary,
} as const;

/** The time of the clock, and the CPU time of all threads of this process. */
interface Spent {
  readonly ms: number;
  readonly cpuMicros: number;
}

function spentSince(start: Spent = { ms: 0, cpuMicros: 0 }): Spent {
  const { user, system } = process.cpuUsage();
  return { ms: performance.now() - start.ms, cpuMicros: user + system - start.cpuMicros };
}

function resultOf(records: number, { ms, cpuMicros }: Spent): ClientResult {
  return { recordsPerSecond: (records * 1000) / ms, clientCpuMicrosPerRecord: cpuMicros / records };
}

async function produce(library: ClientLibrary, order: ClientOrder): Promise<ClientResult> {
  const { recordBytes, recordsEach, inFlight } = order.shape;
  const send = await library.openProducer(order.topic);
  const value = Buffer.alloc(recordBytes, 'flotilla ');
  const values = Array.from({ length: recordsEach }, () => value);
  /** Until the time is up, or so many records are written. */
  const run = async (ms: number, records = Infinity): Promise<ClientResult> => {
    const start = spentSince();
    let sent = 0;
    const lane = async (): Promise<void> => {
      while (sent < records && performance.now() - start.ms < ms) {
        sent += recordsEach;
        await send(values);
      }
    };
    await Promise.all(Array.from({ length: inFlight }, lane));
    return resultOf(sent, spentSince(start));
  };
  if (order.records > 0) return await run(Infinity, order.records);
  await run(order.warmupMs);
  return await run(order.measureMs);
}

/** Again and again; the time to join a group does not count, and the first reading is the warm-up. */
async function read(library: ClientLibrary, order: ClientOrder): Promise<ClientResult> {
  const readOnce = async (): Promise<Spent> => {
    let spent = spentSince();
    let count = 0;
    await library.read(order.topic, () => {
      if (count === 0) spent = spentSince();
      count += 1;
      if (count === order.records) spent = spentSince(spent);
      return count >= order.records;
    });
    return spent;
  };
  await readOnce();
  const sum = { ms: 0, cpuMicros: 0 };
  let records = 0;
  while (sum.ms < order.measureMs) {
    const { ms, cpuMicros } = await readOnce();
    sum.ms += ms;
    sum.cpuMicros += cpuMicros;
    records += order.records;
  }
  return resultOf(records, sum);
}

// The parent's end closes the channel, also when it is killed.
process.on('disconnect', () => process.exit(0));
const order = JSON.parse(process.argv[2]!) as ClientOrder;
const library = await LIBRARIES[order.library]([...order.servers]);
const result = await (order.kind === 'produce' ? produce : read)(library, order);
process.send!(result, () => process.exit(0));
