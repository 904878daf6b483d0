// Tests that `flotilla doctor` reports real problems and raises no false alarms. The checks run on
// handwritten samples of the status that a broker reports.
import { expect, test } from 'vitest';
import type { SelfDescription } from '../../../src/broker/admin-operations/describe-local-broker.ts';
import { brokerChecks, diskSpaceCheck } from '../../../src/cli/doctor/per-broker-checks.ts';
import { type Check, renderChecks, problem } from '../../../src/cli/doctor/check-result.ts';
import { kafkaAddressesFor, markConsequences } from '../../../src/cli/doctor/check-live-cluster.ts';
import { groupChecks } from '../../../src/cli/doctor/group-checks.ts';
import { agreementChecks } from '../../../src/cli/doctor/drift-checks.ts';
import { upgradeStateOf, versionStateOf } from '../../../src/cli/rolling-upgrade-progress.ts';
import { nodeId } from '../../../src/model/ids.ts';

const METRICS = `flotilla_disk_available_bytes 50
flotilla_disk_size_bytes 100
flotilla_fsync_duration_seconds_bucket{le="0.01"} 98
flotilla_fsync_duration_seconds_bucket{le="0.25"} 100
flotilla_fsync_duration_seconds_bucket{le="+Inf"} 100
process_open_fds 90
process_max_fds 100000
`;
const SETTINGS = {
  'connections.max': '20000',
  'default.replication.factor': '3',
  'min.insync.replicas': '1',
};

function brokerOf(id: number, settings: object = {}, more: Partial<SelfDescription> = {}) {
  const all = { ...SETTINGS, 'http.port': String(8080 + id), ...settings };
  const gateways = [
    { door: 'http', listener: 'HTTP' },
    { door: 'kafka', listener: 'PLAINTEXT' },
  ] as const;
  return {
    nodeId: nodeId(id),
    version: '1.0.0',
    runtime: 'Node.js',
    timeMs: 1000,
    notReady: [],
    settings: Object.entries(all).map(([name, value]) => ({ name, value, source: 'default' })),
    addresses: [1, 2, 3].flatMap((one) =>
      gateways.map((gateway, at) => ({
        ...gateway,
        nodeId: nodeId(one),
        host: '10.0.0.1',
        port: 100 * at + one,
        isEncrypted: false,
      })),
    ),
    metrics: METRICS,
    ...more,
  } satisfies SelfDescription;
}

const problemsOf = (checks: readonly Check[]) =>
  checks.filter(({ isOk }) => !isOk).map(({ name }) => name);
const at = (self: SelfDescription) => ({ self, askedMs: 990, answeredMs: 1010 });

test('doctor reports a slow disk as a problem, and reports the checks that pass as ok', () => {
  const checks = brokerChecks(at(brokerOf(1)));
  expect(problemsOf(checks)).toEqual(['disk-speed']);
  expect(checks.map(({ name }) => name)).toEqual([
    ...['ready', 'clock', 'disk-space', 'disk-speed', 'open-files'],
  ]);
});

test.each([
  [990 - 5000, ['clock']],
  [990 - 1500, []],
  [1010 + 1500, []],
  [1010 + 5000, ['clock']],
])(
  "doctor reports a broker's clock only if it differs too much from the local clock (broker time: %d ms)",
  (timeMs, problems) => {
    const metrics = METRICS.replaceAll('0.25', '0.05');
    expect(problemsOf(brokerChecks(at(brokerOf(1, {}, { timeMs, metrics }))))).toEqual(problems);
  },
);

test('doctor reports an open file limit that is too low for the allowed number of clients', () => {
  const metrics = 'process_open_fds 90\nprocess_max_fds 1024\n';
  const [found] = brokerChecks(at(brokerOf(1, {}, { metrics }))).filter(({ isOk }) => !isOk);
  expect(found).toMatchObject({ name: 'open-files', broker: 1 });
  expect(found!.next).toContain('65,536');
});

test('doctor reports a limit that is nearly reached, and names its setting', () => {
  const metrics = ['groups"} 0.85', 'replicas"} 0.5']
    .map((sample) => `flotilla_limit_usage_ratio{limit="${sample}\n`)
    .join('');
  const found = brokerChecks(at(brokerOf(1, {}, { metrics }))).filter(({ isOk }) => !isOk);
  expect(found).toMatchObject([{ name: 'limits', broker: 1 }]);
  expect(renderChecks(found)).toContain('85%');
  expect(found[0]!.next).toContain('coordinator.groups.max');
});

test('near the limit on replicated state, doctor names the largest kind, and no setting that allows more', () => {
  const metrics = `flotilla_limit_usage_ratio{limit="state-memory"} 0.9
flotilla_limit_usage_ratio{limit="group-state"} 0.8
flotilla_state_bytes{kind="groups"} 7000
flotilla_state_bytes{kind="partitions"} 2000
flotilla_state_limit_bytes 10000
`;
  const [state, groups] = brokerChecks(at(brokerOf(1, {}, { metrics }))).filter(
    ({ isOk }) => !isOk,
  );
  expect(state!.finding).toMatch(/90%.*consumer groups and their offsets take 7/);
  expect(state!.next).toMatch(/delete unused groups.*memory\.bytes/);
  expect(groups!.next).toBe('delete unused groups.');
});

test('doctor names a broker with less memory or heap, and skips one that reports none', () => {
  const sized = (id: number, bytes: number, stateBytes: number) =>
    brokerOf(
      id,
      { 'memory.bytes': String(bytes), 'inflight.max.bytes': String(bytes / 16) },
      { metrics: `flotilla_state_limit_bytes ${stateBytes}\n` },
    );
  const found = (third: SelfDescription) =>
    agreementChecks([sized(1, 1e9, 2e8), sized(2, 0.99e9, 1.98e8), third]).filter(
      ({ isOk }) => !isOk,
    );
  expect(found(brokerOf(3, { 'inflight.max.bytes': '268435456' }))).toEqual([]);
  expect(found(sized(3, 5e8, 1e8))).toMatchObject([
    { name: 'memory', broker: 3, next: expect.stringContaining('memory.bytes') },
  ]);
  expect(agreementChecks([sized(1, 2e8, 1e7)]).filter(({ isOk }) => !isOk)).toMatchObject([
    { name: 'memory', broker: 1, finding: expect.stringContaining('needs 512 MiB') },
  ]);
  expect(found(sized(3, 1e9, 1e8))).toMatchObject([
    { name: 'memory', broker: 3, next: expect.stringContaining('max-old-space-size') },
  ]);
});

test('doctor reports a nearly full disk before it is completely full', () => {
  expect(diskSpaceCheck({ free: 9, size: 100 }).isOk).toBe(false);
  expect(diskSpaceCheck({ free: 10, size: 100 }).isOk).toBe(true);
});

test('doctor reports brokers that differ in version or in cluster-wide settings, but not brokers that differ in ports', () => {
  expect(problemsOf(agreementChecks([brokerOf(1), brokerOf(2), brokerOf(3)]))).toEqual([]);
  const odd = brokerOf(3, { 'min.insync.replicas': '2' }, { version: '1.1.0' });
  const checks = agreementChecks([brokerOf(1), brokerOf(2), odd]);
  expect(problemsOf(checks)).toEqual(['versions', 'settings']);
  expect(renderChecks(checks)).toContain(
    'min.insync.replicas differs: 1 (broker 1, 2), 2 (broker 3).\n  Next: set min.insync.replicas',
  );
});

test('during an upgrade, doctor reports that some brokers run an older version, without also reporting their missing settings', () => {
  const members = [1, 2, 3].map((id) => ({ nodeId: id, level: id === 3 ? 3 : 2 }));
  const newer = brokerOf(3, { 'restart.command': 'systemctl start flotilla' });
  const all = [brokerOf(1), brokerOf(2), newer];
  const checks = agreementChecks(all, upgradeStateOf(2, members));
  expect(problemsOf(checks)).toEqual(['versions']);
  expect(checks[0]!.finding).toBe(
    'The upgrade is not complete: brokers 1, 2 run an older version.',
  );
  const upgraded = members.map(({ nodeId: id }) => ({ nodeId: id, level: 3 }));
  const [versions] = agreementChecks(all, upgradeStateOf(2, upgraded));
  expect(versions).toMatchObject({ isOk: true, finding: expect.stringContaining('--finalize') });
});

test('an upgrade is in progress while a broker runs an older version with the same features', () => {
  const stateOf = (...versions: string[]) =>
    versionStateOf(versions.map((version, at) => ({ nodeId: at + 1, version })));
  expect(stateOf('0.9.0', '0.10.0', '0.9.0')?.older).toEqual([1, 3]);
  expect(stateOf('0.10.0', '0.10.0')).toBeUndefined();
});

test('doctor reports a problem once, with its fix, even if it makes several checks fail', () => {
  const down = 'Broker 3 cannot be reached.';
  const found: Check[] = [
    problem({ name: 'health', kind: 'broker-down' }, down, 'systemctl start flotilla'),
    problem({ name: 'health', kind: 'replicas-missing' }, 'Any words'),
    problem({ name: 'websocket', broker: 3 }, 'It is not reachable', 'start it'),
    problem({ name: 'websocket', broker: 2 }, 'A firewall', 'open it'),
    problem({ name: 'ready', broker: 1 }, 'Broker 1 is not ready', 'see'),
    problem({ name: 'clock', broker: 1 }, 'Its clock is wrong'),
  ];
  const checks = markConsequences(found, {
    away: [3],
    problems: [{ kind: 'clock-skew', subject: 'broker 1', text: 'Any words' }],
  });
  expect(renderChecks(checks)).toContain(
    `\n2 problems:\n- ${down}\n  Next: systemctl start flotilla\n- A firewall\n  Next: open it\n`,
  );
});

test('doctor reports a consumer group only if it is known to be falling behind', () => {
  const group = { groupId: 'g', protocolType: 'consumer', state: 'Stable', lag: 700 } as const;
  expect(problemsOf(groupChecks({ groups: [{ ...group, trend: 'growing' }] }))).toEqual(['groups']);
  expect(groupChecks({ groups: [{ ...group, trend: 'keeping-up' }] })).toMatchObject([
    { isOk: true },
  ]);
  expect(groupChecks({ groups: [], missing: 'No coordinator.' })).toMatchObject([
    { isOk: false, isUnknown: true },
  ]);
});

test('doctor reports a default replication factor above the broker count, and a min.insync.replicas that tolerates no broker failure', () => {
  expect(problemsOf(agreementChecks([brokerOf(1, { 'default.replication.factor': '5' })]))).toEqual(
    ['replication'],
  );
  expect(problemsOf(agreementChecks([brokerOf(1, { 'min.insync.replicas': '3' })]))).toEqual([
    'replication',
  ]);
});

test('when doctor connects through a named HTTP listener, it checks the Kafka listener with the same name', () => {
  const address = (kind: 'http' | 'kafka', listener: string, port: number) => ({
    nodeId: nodeId(1),
    door: kind,
    listener,
    port,
    host: '10.0.0.1',
    isEncrypted: false,
  });
  const addresses = [
    address('http', 'INSIDE', 1),
    address('http', 'OUTSIDE', 2),
    address('kafka', 'INSIDE', 3),
    address('kafka', 'OUTSIDE', 4),
  ];
  const told = { nodeId: nodeId(1), host: '10.0.0.1', httpPort: 2, peerPort: 9, isConnected: true };
  expect(kafkaAddressesFor({ brokers: [told] }, addresses).map(({ port }) => port)).toEqual([4]);
});

test.each([
  ['', 'TOPIC --set retention.ms'],
  ['flotilla_archive_healthy 1', 'TOPIC --set local.retention.ms'],
  ['flotilla_archive_healthy 0', 'archive status'],
])('the advice for a full disk with the metric "%s" is "%s"', (archive, advice) => {
  const metrics = `flotilla_disk_available_bytes 1\nflotilla_disk_size_bytes 100\n${archive}\n`;
  const self = {
    nodeId: nodeId(1),
    version: '',
    runtime: '',
    timeMs: 0,
    notReady: [],
    settings: [],
    addresses: [],
    metrics,
  };
  expect(JSON.stringify(brokerChecks({ self, askedMs: 0, answeredMs: 0 }))).toContain(advice);
});
