/** Java's consumer, from the first record on. */
import { javaConsumer } from '../loads/java-consumer.ts';
import { atLeast, on, type Chapter, type Row } from '../run/row.ts';
import { flotilla } from '../systems/flotilla.ts';
import { kafka } from '../systems/kafka.ts';

function read(name: string, partitions: number, goal: number, records?: number): Row {
  const what = records === undefined ? 'read from the start' : `read ${records / 1000} MB`;
  const title = `${what}, ${partitions} ${partitions === 1 ? 'partition' : 'partitions'}`;
  const load = javaConsumer(title, partitions, records);
  const [ours, theirs] = [on(flotilla, load), on(kafka, load)];
  return { name, title, figure: 'recordsPerSecond', ours, theirs, goal: atLeast(goal) };
}

export const READ: Chapter = [
  { ...read('read-1', 1, 1), isHeadline: true },
  read('read-12', 12, 1.5),
  read('read-short', 12, 1.5, 30_000),
];
