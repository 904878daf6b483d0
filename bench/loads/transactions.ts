/** Kafka's producer commits one transaction after the other, as fast as it can. */
import { fileURLToPath } from 'node:url';
import { CliError } from '../../src/cli/cli-error.ts';
import type { Figures, Load } from '../run/row.ts';
import type { KafkaPlace } from '../systems/kafka-place.ts';
import { runJavaTool } from './java-tool.ts';
import { parsePercentiles } from './paced-lines.ts';

const PROGRAM = fileURLToPath(new URL('../peers/kafka/Transactions.java', import.meta.url));
const PARTITIONS = 3;

export function transactionsOf(name: string, records: number): Load<KafkaPlace> {
  return {
    name,
    extraSeconds: 4,
    async run(place, { warmupMs, measureMs }) {
      const topic = `transactions-${records}`;
      await place.createTopic(topic, PARTITIONS);
      const amounts = [records, warmupMs / 1000, measureMs / 1000].map(String);
      let recordsPerSecond = 0;
      let latency: Figures | undefined;
      await runJavaTool(place, [PROGRAM, place.addresses, topic, ...amounts], (line) => {
        if (line.startsWith('rate ')) recordsPerSecond = Number(line.split(' ')[1]);
        latency = parsePercentiles(line);
        return latency !== undefined;
      });
      if (latency === undefined) throw new CliError('No transaction was committed.');
      await place.deleteTopic(topic);
      return { recordsPerSecond, ...latency };
    },
  };
}
