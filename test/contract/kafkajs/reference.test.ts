// Goal: the programs, the reference and the API of kafkajs agree. Method: compare the reference's
// rows with the differences that the programs declare, and kafkajs's types with their source.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ROOT } from '../../tidy/sources.ts';
import { ADMIN } from './admin.cases.ts';
import { HANDLERS } from './handlers.cases.ts';
import { LIFECYCLE } from './lifecycle.cases.ts';
import { OFFSETS } from './offsets.cases.ts';
import { OUTAGES } from './outages.cases.ts';
import { PRODUCERS } from './producers.cases.ts';
import { REBALANCES } from './rebalances.cases.ts';

const FOLDER = 'test/contract/kafkajs/';
const read = (path: string): string => readFileSync(ROOT + path, 'utf8');

it('each difference has a row that says what to do, and each row has a program', () => {
  const rows = read('docs/reference/kafkajs.md')
    .split('\n')
    .filter((line) => /^\| (?!Case |-)/.test(line))
    .map((line) => line.slice(2, -2).split(' | '));
  const declared = [ADMIN, HANDLERS, LIFECYCLE, OFFSETS, OUTAGES, PRODUCERS, REBALANCES]
    .flat()
    .flatMap(({ differences }) => Object.entries(differences))
    .flatMap(([row, fields]) => Object.keys(fields).map(() => row));
  expect(new Set(rows.map(([row]) => row))).toEqual(new Set(declared));
  expect(rows.filter((cells) => !cells[3])).toEqual([]);
});

const TYPES = `KafkaConfig RetryOptions ProducerConfig ProducerRecord ProducerBatch Message Sender Producer
  Transaction ProducerEvents ConsumerConfig ConsumerRunConfig Consumer EachMessagePayload
  EachBatchPayload Batch ConsumerEvents Admin AdminEvents ITopicConfig ITopicPartitionConfig`;

it.each(TYPES.split(/\s+/))("the programs name every member of kafkajs's %s", (type) => {
  const files = readdirSync(ROOT + FOLDER).filter((name) => /^trial|\.cases/.test(name));
  const paths = [...files.map((name) => FOLDER + name), 'test/e2e/security/kafkajs-logins.test.ts'];
  const words = new Set(paths.flatMap((path) => read(path).split(/\W+/)));
  const [, body] = new RegExp(`(?:interface|type) ${type} .*\\{\\n([^]*?)\\n\\}`).exec(
    read('node_modules/kafkajs/types/index.d.ts'),
  )!;
  const members = [
    ...body!.matchAll(/^ +(?:readonly )?(?!eventName|listener|controller|clusterId)(\w+)[?:(]/gm),
  ].map(([, name]) => name!);
  expect(members).not.toEqual([]);
  expect(members.filter((name) => !words.has(name))).toEqual([]);
});
