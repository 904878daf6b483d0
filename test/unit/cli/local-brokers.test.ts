// Tests the logic behind `broker start --brokers N`, which runs several brokers on one machine. The
// tests call its functions directly and start no processes.
import { removeSync } from 'fs-extra/esm';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { BrokerEntry } from '../../../src/api/views/brokers.ts';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { localConfigs } from '../../../src/cli/local-brokers/derive-broker-configs.ts';
import {
  defaultRack,
  localClusterId,
  rejectStrandedBrokers,
} from '../../../src/cli/local-brokers/data-directories.ts';
import {
  addressBlocker,
  balancingBlocker,
  joinBlocker,
} from '../../../src/cli/local-brokers/preconditions.ts';
import { nextBackoffMs } from '../../../src/cli/local-brokers/supervised-broker.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { readBrokerConfig } from '../../../src/cli/broker/read-broker-config.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';

const root = mkdtempSync(join(tmpdir(), 'flotilla-local-'));
afterAll(() => removeSync(root));

describe('the configuration of the brokers on one machine', () => {
  const configsOf = (settings: Record<string, unknown>, portStep = 100) =>
    localConfigs(
      resolveBrokerConfig([{ origin: 'test', settings: { 'data.dir': '/data', ...settings } }]),
      { brokers: 3, portStep, rack: 'host-a' },
    );

  it('leaves the first broker unchanged, and gives the others their own ports and directories', () => {
    expect(configsOf({ 'node.id': 7, 'kafka.port': 9092 })).toMatchObject([
      { nodeId: 7, dataDir: '/data', httpPort: 8080, peerPort: 9090, kafkaPort: 9092 },
      { nodeId: undefined, dataDir: '/data/brokers/2', httpPort: 8180, peerPort: 9190 },
      { nodeId: undefined, dataDir: '/data/brokers/3', httpPort: 8280, kafkaPort: 9292 },
    ]);
  });

  it('puts all brokers in the same rack, named after the host unless broker.rack is set', () => {
    const racks = (settings = {}) => configsOf(settings).map(({ brokerRack }) => brokerRack);
    expect(racks()).toEqual(['host-a', 'host-a', 'host-a']);
    expect(racks({ 'broker.rack': 'r1' })).toEqual(['r1', 'r1', 'r1']);
  });

  it('adds a port offset to the named listeners and advertised ports of an additional broker', () => {
    const [, second] = configsOf({
      listeners: 'IN://127.0.0.1:9092,OUT://[::1]:9094',
      'advertised.listeners': 'OUT://broker1.example.org:19094',
      'http.listeners': 'WEB://127.0.0.1:8443',
      'advertised.http.listeners': 'WEB://broker1.example.org:443',
      'advertised.peer.port': 19_090,
    });
    expect(second).toMatchObject({
      listeners: ['IN://127.0.0.1:9192', 'OUT://[::1]:9194'],
      advertisedListeners: ['OUT://broker1.example.org:19194'],
      httpListeners: ['WEB://127.0.0.1:8543'],
      advertisedHttpListeners: ['WEB://broker1.example.org:543'],
      advertisedPeerPort: 19_190,
      kafkaPort: undefined,
    });
  });

  it.each([
    [
      { 'kafka.port': 9092 },
      1,
      /Port 9092 .* PLAINTEXT listener of local broker 1 and the peer .* 3/,
    ],
    [{ 'http.port': 65_400 }, 100, /Local broker 3 would need port 65600/],
    [{ 'http.port': 0 }, 100, /needs fixed ports/],
  ])(
    'is rejected if a port is invalid or used twice (settings %j, port step %i)',
    (settings, portStep, message) => {
      expect(() => configsOf(settings, portStep)).toThrow(message);
    },
  );

  it('keeps the --brokers option in the restart command that is suggested to the user', async () => {
    const { restartCommand } = await readBrokerConfig({ data: '/a b', brokers: 4 });
    expect(restartCommand).toMatch(/^npx flotilla broker start --data .\/a b. --brokers 4$/);
  });
});

describe('the files that --brokers keeps in the data directory', () => {
  it('store the first host name as the default rack, so renaming the host does not change the rack', async () => {
    const data = join(root, 'rack');
    mkdirSync(join(data, 'brokers'), { recursive: true });
    await expect(defaultRack(data, 'localhost.localdomain')).rejects.toThrow('cannot serve');
    expect(await defaultRack(data, 'first')).toBe('first');
    expect(await defaultRack(data, 'second')).toBe('first');
  });

  it('name the cluster that an emptied first broker has to join', async () => {
    const data = join(root, 'emptied');
    expect(await localClusterId(data)).toBeUndefined();
    const clusterId = newId();
    const voters = [{ nodeId: 8, host: 'a', port: 1, directoryId: undefined }];
    await formatBroker(join(data, 'brokers/2'), { clusterId, nodeId: 8, voters });
    expect(await localClusterId(data)).toBe(clusterId);
  });

  it('cause an error that suggests `broker remove` when --brokers is lower than the number of existing brokers', async () => {
    const data = join(root, 'fewer');
    const third = join(data, 'brokers/3');
    const voters = [{ nodeId: 8, host: 'a', port: 1, directoryId: undefined }];
    await formatBroker(third, { clusterId: newId(), nodeId: 8, voters });
    await rejectStrandedBrokers(data, 3);
    const advice = (text: string) => ({ next: expect.stringContaining(text) as string });
    await expect(rejectStrandedBrokers(data, 2)).rejects.toMatchObject(advice('remove NODE_ID'));
    writeFileSync(join(third, 'starts'), '');
    await expect(rejectStrandedBrokers(data, 1)).rejects.toMatchObject(advice('broker remove 8'));
  });
});

describe('the safety checks for running several brokers on one machine', () => {
  const entry = (id: number, fields: Partial<BrokerEntry> = {}): BrokerEntry => ({
    nodeId: nodeId(id),
    state: 'active',
    level: METADATA_LEVEL,
    replicas: 0,
    directoryId: uuid(newId()),
    host: `host-${id}`,
    peerPort: 9090,
    ...fields,
  });
  const inRackA = (id: number) => entry(id, { rack: 'a' });
  const joining = (brokers: BrokerEntry[], level = METADATA_LEVEL) =>
    joinBlocker({ level, brokers }, nodeId(1), {
      brokerRack: 'a',
      defaultReplicationFactor: 3,
    });

  it('allow a new broker that has a rack to join while brokers on other machines have none', () => {
    expect(joining([inRackA(1), entry(2), entry(3)])).toBeUndefined();
  });

  it('reject a new broker if a cluster upgrade is unfinished or broker 1 has no registered rack', () => {
    expect(joining([inRackA(1), entry(2)], 0)).toMatch('does not accept new brokers');
    expect(joining([entry(1), entry(2), entry(3)])).toMatch('has not registered its rack');
  });

  it('reject two machines in the same rack if that leaves fewer racks than the default replication factor', () => {
    expect(joining([inRackA(1), inRackA(2), entry(3)])).toMatch('Broker 2 at host-2 is also in');
    expect(joining([inRackA(1), inRackA(2), entry(3), entry(4)])).toBeUndefined();
  });

  it('reject a new broker whose address belongs to another broker, unless the other broker has been removed', () => {
    const lost = entry(4);
    const at = (owner: BrokerEntry, directoryId?: BrokerEntry['directoryId']) =>
      addressBlocker(
        { level: METADATA_LEVEL, brokers: [owner] },
        { host: 'host-4', peerPort: 9090, dataDir: '/data/brokers/2', directoryId },
      );
    expect(at(lost)).toMatch('broker remove 4');
    expect(at(lost, lost.directoryId)).toBeUndefined();
    expect(at({ ...lost, state: 'removed' })).toBeUndefined();
  });

  it('reject a new broker at the address of a registered broker, unless the registered broker is marked as replaceable', () => {
    const list = { level: METADATA_LEVEL, brokers: [entry(4)] };
    const joining = {
      host: 'host-4',
      peerPort: 9090,
      dataDir: '/data/brokers/2',
      directoryId: undefined,
    };
    expect(addressBlocker(list, joining, [nodeId(4)])).toBeUndefined();
    expect(addressBlocker(list, joining, [nodeId(5)])).toMatch('broker remove 4');
  });

  it('refuse to balance replicas while a broker is disconnected or draining, or a partition is moving', () => {
    const connected = [nodeId(1)];
    const removed = entry(2, { state: 'removed' });
    expect(balancingBlocker([entry(1), removed], connected, 0)).toBeUndefined();
    expect(balancingBlocker([entry(1)], connected, 1)).toMatch('still moving');
    expect(balancingBlocker([entry(1), entry(2)], connected, 0)).toMatch('not connected');
    expect(balancingBlocker([entry(1, { state: 'draining' })], connected, 0)).toMatch('drain');
  });
});

it('the restart backoff of a local broker doubles up to 30 s, and is reset after a minute of uptime', () => {
  const backoffs: number[] = [];
  while (backoffs.length < 8) backoffs.push(nextBackoffMs(backoffs.at(-1), 100));
  expect(backoffs).toEqual([500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]);
  expect(nextBackoffMs(30_000, 60_000)).toBe(500);
});
