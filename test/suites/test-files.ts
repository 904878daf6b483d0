/**
 * Assigns each test file either to `npm test` or to exactly one suite. `npm test -- FILE` runs the
 * given file even if it belongs to a suite.
 */
import { readdirSync } from 'node:fs';
import { ROOT } from '../tidy/sources.ts';

/**
 * Smoke tests that plain `npm test` runs. The other files in these folders run only as part of a
 * separate suite.
 */
const SMOKE_TESTS: ReadonlySet<string> = new Set([
  'test/e2e/kafka/responses.test.ts',
  'test/e2e/kafka/listener.test.ts',
  'test/e2e/cluster/listeners.test.ts',
  'test/sim/cluster/broker.test.ts',
  'test/sim/client/client.test.ts',
  'test/sim/cluster/cluster.test.ts',
  'test/sim/transactions/transactions.test.ts',
]);

/** These are the slowest unit and contract tests, so they run with the simulated scenarios. */
const SLOW_TESTS: ReadonlySet<string> = new Set([
  'test/contract/client-consumer-kafkajs.test.ts',
  'test/contract/client-consumer.test.ts',
  'test/contract/client-kafkajs.test.ts',
  'test/contract/kafkajs/slow.test.ts',
  'test/contract/log.test.ts',
  'test/unit/bench/ceil.test.ts',
  'test/unit/suites/chaos/network.test.ts',
  'test/unit/suites/chaos/reaper.test.ts',
  'test/unit/cli/consume.test.ts',
  'test/unit/cli/shutdown-signals.test.ts',
  'test/unit/cli/produce.test.ts',
  'test/unit/client/connection/partition-subscription.test.ts',
  'test/unit/client/consumer/concurrency.test.ts',
  'test/unit/client/consumer/random-faults.test.ts',
  'test/unit/client/consumer/random-work.test.ts',
  'test/unit/console/messages/prefill-produce-form.test.ts',
  'test/unit/suites/fuzz/regressions.test.ts',
  'test/unit/gateway/key-cache.test.ts',
  'test/unit/gateway/watches.test.ts',
  'test/unit/features/groups/state/model.test.ts',
  'test/unit/host/peers/address-discovery.test.ts',
  'test/unit/host/peers/peer-session.test.ts',
  'test/unit/host/wire/peer-codec.test.ts',
  'test/unit/json-socket/json-socket.test.ts',
  'test/unit/metadata/entries.test.ts',
  'test/unit/metadata/replay.test.ts',
  'test/unit/suites/model-check.test.ts',
  'test/unit/suites/mutants-found.test.ts',
  'test/unit/nodejs/lock-namespaces.test.ts',
  'test/unit/nodejs/log-output.test.ts',
  'test/unit/nodejs/minor-gc-trigger.test.ts',
  'test/unit/nodejs/young-generation-size.test.ts',
  'test/unit/protocol/kafka/round-trip.test.ts',
  'test/unit/raft/random-schedules.test.ts',
  'test/unit/record/codecs.test.ts',
  'test/unit/security/plain-exchange.test.ts',
  'test/unit/storage/crash.test.ts',
  'test/unit/storage/recovery/log-repairer.test.ts',
  'test/unit/storage/segments/segment-rewriter.test.ts',
  'test/unit/storage/shrink.test.ts',
  'test/unit/testing/faults.test.ts',
  'test/unit/testing/run-simulated-test.test.ts',
]);

/** Test files that are too slow to run in CI. Other tests also cover the same features. */
const EXTENDED_TESTS: ReadonlySet<string> = new Set([
  'test/contract/client-consumer-kafkajs-websocket.test.ts',
  'test/contract/client-kafkajs-websocket.test.ts',
  'test/e2e/security/acl-command.test.ts',
  'test/e2e/cluster/batch-copies.test.ts',
  'test/e2e/cluster/blocked-moves.test.ts',
  'test/e2e/security/chromium-login.test.ts',
  'test/e2e/cluster/compose.test.ts',
  'test/e2e/cluster/format-once.test.ts',
  'test/e2e/cluster/json-output.test.ts',
  'test/e2e/cluster/full-disk-drill.test.ts',
  'test/e2e/kafka/kafkajs.test.ts',
  'test/e2e/kafka/websocket.test.ts',
  'test/e2e/kafka/busy-broker.test.ts',
  'test/e2e/kafka/first-request.test.ts',
  'test/e2e/kafka/kafkajs-admin.test.ts',
  'test/e2e/cluster/local-brokers.test.ts',
  'test/e2e/cli/cut-off-broker.test.ts',
  'test/e2e/cli/operators.test.ts',
  'test/e2e/cli/queue.test.ts',
  'test/e2e/docs/browsers.test.ts',
  'test/e2e/docs/json-socket-faults.test.ts',
  'test/e2e/docs/recovery.test.ts',
  'test/e2e/client/chromium-slow-link.test.ts',
  'test/e2e/client/silent-consumers.test.ts',
  'test/e2e/client/testing-cli-groups.test.ts',
  'test/e2e/docs/three-hosts.test.ts',
  'test/sim/client/exactly-once.test.ts',
  'test/sim/client/rare-leaks.test.ts',
  'test/sim/share/prefetch.test.ts',
  'test/sim/transactions/eviction.test.ts',
  'test/sim/share/rolling-restart.test.ts',
  'test/unit/suites/model-check-planted.test.ts',
  'test/unit/storage/storage-crashes.test.ts',
]);

export const LISTED_FILES: readonly string[] = [...SMOKE_TESTS, ...SLOW_TESTS, ...EXTENDED_TESTS];

/** `quick` is what `npm test` runs; the others are names of suites. */
export type TestGroup = 'quick' | 'scenarios' | 'processes' | 'console' | 'proxy' | 'extended';

function groupOf(path: string): TestGroup {
  if (SMOKE_TESTS.has(path)) return 'quick';
  if (EXTENDED_TESTS.has(path)) return 'extended';
  if (SLOW_TESTS.has(path) || path.startsWith('test/sim/')) return 'scenarios';
  if (path.startsWith('test/e2e/console/')) return 'console';
  if (path === 'test/e2e/cluster/nginx.test.ts') return 'proxy';
  return path.startsWith('test/e2e/') ? 'processes' : 'quick';
}

export function testFiles(group: TestGroup): string[] {
  return readdirSync(`${ROOT}test`, { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts') && groupOf(path) === group)
    .sort();
}
