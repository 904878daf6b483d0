/** The clients of one library during one fault, and the checks of their results. */
import { partitionForKey } from '../../../src/cluster/coordinator/state-topic.ts';
import { weightOf } from '../../../src/gateway/kafka/kafkajs-workaround.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { contentsOf, valuesOf } from '../../support/partition-contents.ts';
import type { ClientHistory } from './client-history.ts';
import { PARTITIONS, type Role } from './commands.ts';
import type { Library } from './libraries.ts';
import { Probe } from './probe.ts';
import { NODE_IDS, PASSWORD, PREFIX, type TestBed, type User } from './test-bed.ts';

export interface Client {
  readonly library: string;
  readonly clientId: string;
  readonly role: Role;
  readonly topic: string;
  readonly history: ClientHistory;
}

export interface Problem {
  readonly client: Client;
  readonly text: string;
}

/** Whether a client starts before the fault, before the brokers have noticed it, or after that. */
type Wave = 'running' | 'early' | 'late';

export class Workload implements Disposable {
  readonly library: Library;
  readonly topic: string;
  readonly clients: Client[] = [];
  private readonly bed: TestBed;
  private readonly probe: Probe;

  constructor(library: Library, command: readonly string[], bed: TestBed, fault: string) {
    this.library = library;
    this.topic = `${PREFIX}${fault}.${library.name}`;
    this.bed = bed;
    this.probe = new Probe(command);
  }

  /** Each transactional producer has its own topic, so that one that stops does not hide the others. */
  async prepare(): Promise<void> {
    const own = (['running', 'late'] as const).flatMap((wave) =>
      NODE_IDS.map((first) => this.clientIdAt(first, `${wave}-transact`)),
    );
    const create = (topic: string) => this.bed.cluster.createTopic(topic, PARTITIONS.length);
    await Promise.all([this.probe.ready, ...[this.topic, ...own].map(create)]);
  }

  /** A topic that remains only makes later faults cost more. */
  async deleteTopics(): Promise<void> {
    const topics = [...new Set(this.clients.map(({ topic }) => topic))];
    await this.bed.cluster.ask((client) =>
      Promise.allSettled(topics.map((topic) => client.deleteTopic(topic))),
    );
  }

  /** Starts a client at each broker. */
  start(wave: Wave, role: Role): void {
    for (const first of NODE_IDS) {
      const clientId = this.clientIdAt(first, `${wave}-${role}`);
      this.add({ clientId, role, topic: role === 'transact' ? clientId : this.topic }, first, role);
    }
  }

  /** Starts a client of a topic that its producer creates by writing to it. */
  startOnNewTopic(role: 'produce' | 'consume', first: number): void {
    if (!this.library.createsTopics) return;
    const clientId = this.clientIdAt(first, `new-topic-${role}`);
    const user = role === 'produce' ? 'create' : role;
    this.add({ clientId, role, topic: `${this.topic}-new` }, first, user);
  }

  /** Returns a function that checks the records and outcomes that have been reported up to now. */
  checker(): () => Promise<Problem[]> {
    const checks = this.clients.map((client) => {
      const check = client.role === 'transact' ? this.outcomeCheck(client) : this.readCheck(client);
      return async () => (await check()).map((text) => ({ client, text }));
    });
    return async () => (await Promise.all(checks.map((check) => check()))).flat();
  }

  [Symbol.dispose](): void {
    this.probe[Symbol.dispose]();
  }

  private readCheck({ role, topic, history }: Client): () => Promise<string[]> {
    const acknowledged = this.clients
      .filter((one) => role === 'consume' && one.role === 'produce' && one.topic === topic)
      .flatMap((one) => [...one.history.records]);
    return async () => {
      const unread = acknowledged.filter((record) => !history.records.has(record));
      if (unread.length === 0 || history.stoppedBecause !== undefined) return [];
      return [`did not read ${unread.length} acknowledged records, such as ${unread[0]}`];
    };
  }

  private outcomeCheck({ topic, history }: Client): () => Promise<string[]> {
    const outcomes = [...history.outcomes];
    return async () => {
      const partitions = (await contentsOf(this.bed.cluster, topic)).map(valuesOf);
      return outcomes.flatMap(([number, outcome]) => {
        const counts = partitions.map((values) => values.filter((one) => one === number).length);
        if (counts.every((count) => count === (outcome === 'committed' ? 1 : 0))) return [];
        return `reported transaction ${number} as ${outcome}, but readers get ${counts.join('+')} records`;
      });
    };
  }

  private add(client: Omit<Client, 'library' | 'history'>, first: number, username: User): void {
    const all = this.library.usesWebSocket ? this.bed.loginUrls : this.bed.cluster.kafkaAddresses;
    const brokers = [...all.slice(first - 1), ...all.slice(0, first - 1)];
    const history = this.probe.start({ ...client, brokers, username, password: PASSWORD });
    this.clients.push({ ...client, library: this.library.name, history });
  }

  /**
   * Returns a client id for which kafkajs is told that `broker` leads every partition. The ids for
   * different brokers also have different coordinators.
   */
  private clientIdAt(broker: number, name: string): string {
    for (let count = 0; ; count += 1) {
      const id = `${this.topic}-${name}-${broker}-${count}`;
      const isLed = NODE_IDS.every(
        (one) => weightOf(id, nodeId(one)) <= weightOf(id, nodeId(broker)),
      );
      if (isLed && partitionForKey(id, NODE_IDS.length) === broker - 1) return id;
    }
  }
}
