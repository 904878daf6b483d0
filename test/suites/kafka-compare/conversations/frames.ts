/**
 * Sends invalid requests to a broker: unknown API keys, unsupported versions and truncated bodies.
 */
import type { Side } from '../side.ts';

const METADATA = 3;
const API_VERSIONS = 18;
/**
 * An empty list of tagged fields. Newer request versions require such a list at the end of the
 * header.
 */
const NO_TAGS = [0];
const HEADER = { key: 0, version: 2, correlationId: 4, clientId: 8 };

export async function frames(side: Side): Promise<void> {
  await side.send('Metadata', 99, frame(METADATA, 99, NO_TAGS));
  await side.send('ApiVersions', 99, frame(API_VERSIONS, 99, NO_TAGS));
  await side.send('Unknown', 0, frame(999, 0));
  await side.send('Unknown', -1, frame(-1, -1));
  // A request that declares an array of 2^31-1 topics, and then ends without containing any.
  await side.send('Metadata', 1, frame(METADATA, 1, [0x7f, 0xff, 0xff, 0xff]));
  await side.send('Metadata', 4, frame(METADATA, 4, [0, 0, 0, 1, 0]));
}

/** Builds a Kafka request with a null client id. */
function frame(key: number, version: number, body: readonly number[] = []): Buffer {
  const bytes = Buffer.alloc(10 + body.length);
  bytes.writeInt16BE(key, HEADER.key);
  bytes.writeInt16BE(version, HEADER.version);
  bytes.writeInt32BE(1, HEADER.correlationId);
  bytes.writeInt16BE(-1, HEADER.clientId);
  bytes.set(body, 10);
  return bytes;
}
