// Goal: clients, commands and brokers of 0.13.0 still find the words that they look for in our
// messages, and the messages of a 0.13.0 broker are understood.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

test.each([
  ['metadata/check-group-configs.ts', 'There is no topic '],
  ['record/key-filter.ts', 'token is for keys'],
  ['gateway/ws/login.ts', 'cannot change its user'],
  ['security/sasl-authenticator.ts', '; if the password is new'],
  ['host/peers/handshake.ts', 'wiped or replaced'],
  ['host/peers/peer-identities.ts', 'wiped or replaced'],
  ['features/share/dead-letter-writer.ts', 'Dead letters of '],
  ['features/share/share-partition.ts', 'share.partition.max.record.locks'],
  ['broker/diagnostics/health/unhealthy-partitions.ts', 'is missing its replica'],
  ['broker/diagnostics/health/unhealthy-partitions.ts', 'are missing their replicas'],
  ['broker/diagnostics/health/clock-skew.ts', 'The clock of broker ${nodeId} '],
  ['broker/diagnostics/health/broker-problems.ts', 'Broker ${nodeId}, '],
])('%s still says "%s"', (file, words) => {
  expect(readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8')).toContain(words);
});
