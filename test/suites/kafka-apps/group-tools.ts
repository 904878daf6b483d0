/**
 * Runs Kafka's console consumers and group admin tools against Flotilla. It covers both the new
 * consumer protocol (KIP-848) and share groups.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { changeGroupConfigs } from '../../../src/broker/admin-operation-registry.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { batchOf } from '../../support/sim-broker.ts';
import { JavaProcess, runJavaTool } from './program.ts';

const TOOLS = 'org.apache.kafka.tools';
const TOPIC = 'jobs';
const GROUP = 'workers';
const PARTITIONS = [0, 1];

class Stage {
  readonly written: string[] = [];
  readonly read: string[] = [];
  private readonly cluster: ClusterProcesses;
  private readonly servers: readonly string[];

  constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
    this.servers = ['--bootstrap-server', cluster.kafkaAddresses.join(',')];
  }

  /**
   * Runs one of Kafka's command-line tools and returns its output, with a single space between
   * columns.
   */
  async tool(main: string, args: string): Promise<string> {
    const stdout = await runJavaTool(`${TOOLS}.${main}`, [...this.servers, ...args.split(' ')]);
    return stdout.replaceAll(/[ \t]+/g, ' ');
  }

  consumer(main: string, ...args: string[]): JavaProcess {
    const all = [`${TOOLS}.consumer.${main}`, ...this.servers, '--topic', TOPIC, '--group', GROUP];
    const program = new JavaProcess([...all, ...args], join(this.cluster.directory, `${main}.log`));
    program.onLine((line) => line.startsWith('job-') && this.read.push(line));
    return program;
  }

  /** Produces one record to each partition. */
  async write(): Promise<void> {
    for (const partition of PARTITIONS) {
      const value = `job-${this.written.length}`;
      this.written.push(value);
      const request = { topic: TOPIC, partition, records: batchOf(value), timeoutMs: 30_000 };
      await this.cluster.ask((broker) => broker.produce({ ...request, acks: -1 }));
    }
  }

  async readOnce(): Promise<void> {
    await this.cluster.until(
      'all records are consumed',
      async () => this.read.length >= this.written.length,
    );
    assert.deepEqual(this.read.toSorted(), this.written.toSorted());
  }

  /**
   * Waits until the group is stable with the given type and number of members. Then produces new
   * records, and checks that the group reads each record exactly once.
   */
  async worksAs(type: string, members: number): Promise<void> {
    await this.cluster.until(`the group is ${type}, with ${members} members`, async () => {
      const { groups } = await this.cluster.ask((one) =>
        one.group({ kind: 'describe', groupIds: [GROUP] }),
      );
      const group = groups[0]!;
      return (
        (group.type ?? 'classic') === type &&
        group.state === 'Stable' &&
        group.members.length === members
      );
    });
    await this.write();
    await this.readOnce();
  }
}

export async function showConsumerTools(cluster: ClusterProcesses): Promise<string> {
  const stage = new Stage(cluster);
  const groups = (args: string) => stage.tool('consumer.group.ConsumerGroupCommand', args);
  const consumer = (protocol: string) =>
    stage.consumer(
      'ConsoleConsumer',
      '--from-beginning',
      '--command-property',
      `group.protocol=${protocol}`,
    );
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await using classic = consumer('classic');
  await stage.worksAs('classic', 1);
  await using modern = consumer('consumer');
  await stage.worksAs('consumer', 2);
  assert.match(await stage.tool('GroupsCommand', '--list'), /workers Consumer consumer/);
  const members = await groups(`--describe --group ${GROUP} --members --verbose`);
  for (const partition of PARTITIONS)
    assert.match(members, new RegExp(`jobs:${partition} .*(true|false)`));
  await modern.interrupt();
  await stage.worksAs('classic', 1);
  await classic.interrupt();
  assert.match(await groups(`--describe --group ${GROUP}`), /workers jobs 0 3 3 0 /);
  return 'a console consumer with the new protocol joins and leaves the group of a classic one, and each record is read once; kafka-groups and kafka-consumer-groups show the group';
}

export async function showShareTools(cluster: ClusterProcesses): Promise<string> {
  const stage = new Stage(cluster);
  const groups = (args: string) => stage.tool('consumer.group.ShareGroupCommand', args);
  const ofGroup = (args: string) => groups(`--group ${GROUP} ${args}`);
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  await stage.write();
  const changes = { 'share.auto.offset.reset': 'earliest' };
  await cluster.ask((broker) => broker.ask(changeGroupConfigs, { groupId: GROUP, changes }));
  await using first = stage.consumer('ConsoleShareConsumer');
  await stage.worksAs('share', 1);
  assert.match(await stage.tool('GroupsCommand', '--list'), /workers Share share/);
  assert.match(await ofGroup('--describe --members'), /workers .* jobs:0,1/);
  await first.interrupt();
  await stage.write();
  assert.match(await ofGroup('--describe'), /workers jobs 0 2 1\b/);

  await ofGroup(`--reset-offsets --topic ${TOPIC} --to-earliest --execute`);
  stage.read.length = 0;
  await using second = stage.consumer('ConsoleShareConsumer');
  await stage.readOnce();
  await second.interrupt();
  assert.match(await ofGroup(`--delete-offsets --topic ${TOPIC}`), /jobs Successful/);
  assert.match(await ofGroup('--delete'), /successful/);
  assert.doesNotMatch(await groups('--list'), /workers/);
  return 'the console share consumer reads each record once; kafka-share-groups describes, resets and deletes';
}
