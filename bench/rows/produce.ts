/** Java's producer at full speed against three brokers. */
import { javaProducer, type ProducerShape } from '../loads/java-producer.ts';
import { atLeast, atMost, on, type Chapter, type Goal, type Row } from '../run/row.ts';
import { flotilla } from '../systems/flotilla.ts';
import { kafka, kafkaSynced } from '../systems/kafka.ts';

function produce(name: string, shape: ProducerShape, goal: Goal): Row {
  const load = javaProducer(shape);
  const [ours, theirs] = [on(flotilla, load), on(kafka, load)];
  return { name, title: shape.name, figure: 'recordsPerSecond', ours, theirs, goal };
}

const one = { name: '1 KiB records, 1 partition', recordBytes: 1024, partitions: 1 };
const twelve = { name: '1 KiB records, 12 partitions', recordBytes: 1024, partitions: 12 };
const hundred = { name: '1 KiB records, 100 partitions', recordBytes: 1024, partitions: 100 };
const small = { name: '100 B records, 1 partition', recordBytes: 100, partitions: 1 };
const single = {
  name: 'one 1 KiB record a request, 5 in flight',
  recordBytes: 1024,
  partitions: 1,
  properties: ['batch.size=0', 'linger.ms=0'],
};

const first = { ...produce('produce-1', one, atLeast(4)), isHeadline: true } as const;
const spread = produce('produce-12', twelve, atLeast(3));

export const PRODUCE: Chapter = [
  first,
  spread,
  { ...produce('produce-100', hundred, atLeast(2.5)), isHeadline: true },
  produce('produce-small', small, atLeast(3.5)),
  produce('produce-single', single, atLeast(4)),
  {
    ...spread,
    name: 'memory',
    title: 'private memory of the brokers at 1 KiB records, 12 partitions',
    figure: 'brokersMebibytes',
    goal: atMost(0.4),
    isHeadline: true,
  },
  {
    name: 'produce-synced',
    title: `${one.name}; Kafka syncs too`,
    figure: 'recordsPerSecond',
    ours: first.ours,
    theirs: on(kafkaSynced, javaProducer(one)),
  },
];
