/**
 * The flooding connections of compressed-flood.ts. They run in a process of their own, so that they
 * do not delay the client whose latency is measured. Prints a line for each batch that is written.
 */
import { connect } from '../../../src/client/connection/node-connection.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import type { CompressionId } from '../../../src/record/compression.ts';
import { batchOf, CONNECTIONS, REQUEST } from './compressed-flood.ts';

const IN_FLIGHT = 5;
const [url, codec] = process.argv.slice(2);

installRecordCodecs();
const records = batchOf(16_000, { compression: Number(codec) as CompressionId });
const clients = await Promise.all(Array.from({ length: CONNECTIONS }, () => connect(url!)));
console.log('ready');
await Promise.all(
  clients.flatMap((client) =>
    Array.from({ length: IN_FLIGHT }, async () => {
      for (;;) console.log((await client.produce({ ...REQUEST, records })).baseOffset);
    }),
  ),
);
