/**
 * Kafka's ConsumerPerformance, from the first record of a topic to the last, again and again until enough time was measured.
 * The first reading is the warm-up.
 */
import { CliError } from '../../src/cli/cli-error.ts';
import type { Load } from '../run/row.ts';
import type { KafkaPlace } from '../systems/kafka-place.ts';
import { fillTopic } from './java-producer.ts';
import { parseReading, type Reading } from './consumer-lines.ts';
import { runJavaTool } from './java-tool.ts';

const RECORD_BYTES = 1024;
const RECORDS_PER_SECOND = 50_000;
/** The length of a measurement, so often, is all that a slow system gets to write them. */
const FILL_TIMES_MAX = 2;
/** Each one starts a JVM, which takes longer than a short reading. */
const READINGS_MAX = 3;
/** The tool is silent until its end, and has its own patience for a missing record. */
const READ_MS_MAX = 600_000;

/** Without `size`, the topic has as many records as fit the length of a measurement. */
export function javaConsumer(name: string, partitions: number, size?: number): Load<KafkaPlace> {
  return {
    name,
    extraSeconds: size === undefined ? 25 : 2,
    async run(place, { measureMs }) {
      const topic = `read-${Date.now().toString(36)}`;
      await place.createTopic(topic, partitions);
      const records = await fillTopic(place, topic, {
        recordBytes: RECORD_BYTES,
        records: size ?? Math.ceil((RECORDS_PER_SECOND * measureMs) / 1000),
        msMax: FILL_TIMES_MAX * measureMs,
      });
      await read(place, topic, records);
      const sum = { records: 0, elapsedMs: 0 };
      for (let count = 0; count < READINGS_MAX && sum.elapsedMs < measureMs; count += 1) {
        const reading = await read(place, topic, records);
        sum.records += reading.records;
        sum.elapsedMs += reading.elapsedMs;
      }
      await place.deleteTopic(topic);
      return { recordsPerSecond: (sum.records * 1000) / sum.elapsedMs };
    },
  };
}

async function read(place: KafkaPlace, topic: string, records: number): Promise<Reading> {
  let reading: Reading | undefined;
  const command = [
    'org.apache.kafka.tools.ConsumerPerformance',
    ...['--bootstrap-server', place.addresses, '--topic', topic],
    ...['--num-records', String(records), '--timeout', '60000', '--hide-header'],
  ];
  const take = (line: string): boolean => {
    reading ??= parseReading(line);
    return reading !== undefined;
  };
  await runJavaTool(place, command, take, READ_MS_MAX);
  if (reading !== undefined && reading.records >= records) return reading;
  throw new CliError(`Only ${reading?.records ?? 0} of ${records} records could be read.`);
}
