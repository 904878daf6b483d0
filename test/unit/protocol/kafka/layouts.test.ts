// Goal: detect any change to the Kafka wire format.
// Method: encodes a sample request and response for every API version, and compares the bytes with
// test/golden/bytes/kafka/layouts.txt.
//
// That file was verified with kafka-clients 4.3.0, which decoded each sample to the same field
// names and values, and encoded it to the same bytes. UPDATE_GOLDEN=1 rewrites the file. Commit a
// change only if you understand it.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Api } from '../../../../src/protocol/kafka/api-definition.ts';
import { APIS } from '../../../../src/protocol/kafka/api-registry.ts';
import { WireWriter } from '../../../../src/protocol/kafka/wire-writer.ts';
import { LAYOUTS, sampleValue, type Layout } from './messages.ts';

const FILE = new URL('../../../golden/bytes/kafka/layouts.txt', import.meta.url);

function lineOf(layout: Layout): string {
  const { name, version, direction } = layout;
  const api: Api = APIS[name];
  const writer = new WireWriter();
  api[direction].write(writer, version, sampleValue(layout));
  return `${name} ${version} ${direction} ${Buffer.concat(writer.chunks()).toString('hex')}`;
}

it('every wire layout matches the golden file', () => {
  const lines = LAYOUTS.map(lineOf);
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(FILE, `${lines.join('\n')}\n`);
  expect(lines).toEqual(readFileSync(FILE, 'utf8').trimEnd().split('\n'));
});
