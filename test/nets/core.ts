/**
 * What `npm test` runs when it is told nothing: all tests within one process but the long ones, and a few of those with
 * real brokers. `npm run nets` runs the others; a test that is named runs in any case.
 */

/** Within one process. Each needs many seconds of a core, and rarely finds what the core does not. */
export const LONG: readonly string[] = [
  'test/contract/client-consumer-kafkajs-websocket.test.ts',
  'test/contract/client-consumer-kafkajs.test.ts',
  'test/contract/client-kafkajs-websocket.test.ts',
  'test/contract/client-kafkajs.test.ts',
  'test/sim/delete-records.test.ts',
  'test/sim/deposed-leader.test.ts',
  'test/sim/disk-faults.test.ts',
  'test/sim/fetch-sessions.test.ts',
  'test/sim/full-disk.test.ts',
  'test/sim/group-fail-over.test.ts',
  'test/sim/group-swarm.test.ts',
  'test/sim/groups.test.ts',
  'test/sim/idempotence.test.ts',
  'test/sim/leader-balance.test.ts',
  'test/sim/moves.test.ts',
  'test/sim/partial-partition.test.ts',
  'test/sim/races.test.ts',
  'test/sim/returning-broker.test.ts',
  'test/sim/share-deploys.test.ts',
  'test/sim/swarm.test.ts',
  'test/sim/transaction-events.test.ts',
  'test/sim/workers.test.ts',
  'test/unit/bench/ceil.test.ts',
  'test/unit/model-check-planted.test.ts',
  'test/unit/mutants-found.test.ts',
  'test/unit/nodejs/lock-elsewhere.test.ts',
  'test/unit/storage/storage-net.test.ts',
  'test/sim/kept-seeds.test.ts',
];

/** With real processes: a record goes in and comes out, at every door, and survives what brokers do not. */
export const FIRST_PROCESSES: readonly string[] = [
  'test/e2e/bad-input.test.ts',
  'test/e2e/kafka-answers.test.ts',
  'test/e2e/kafka-listener.test.ts',
  'test/e2e/kafka-versions.test.ts',
  'test/e2e/kill-all.test.ts',
  'test/e2e/listeners.test.ts',
  'test/e2e/shipped-command.test.ts',
];
