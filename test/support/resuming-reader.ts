/**
 * A simulated reader that subscribes to a partition, grants flow-control credit at random, and
 * resumes from its position after every disconnect. It expects to receive each record once and in
 * order, unless the broker reports a gap. Anything else is recorded as a violation.
 */
import { BrokerClient } from '../../src/client/connection/broker-client.ts';
import type {
  RecordsInfo,
  SubscriptionStart,
} from '../../src/client/connection/partition-subscription.ts';
import { Session, type SessionModules } from '../../src/gateway/ws/session.ts';
import type { Continuity } from '../../src/model/offset-gaps.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { term, type Term, type Uuid } from '../../src/model/ids.ts';
import type { TopicPartition } from '../../src/model/topic-partition.ts';
import type { Clock } from '../../src/platform/clock.ts';
import type { Address, Network } from '../../src/platform/network.ts';
import { leaderEpochAt, recordsCountAt } from '../../src/record/batch-header.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';

export const GATEWAY_PORT = 8080;
const PAUSE_MS_MAX = 30;
const CREDIT_BYTES_MAX = 4000;
const CREDIT_RECORDS_MAX = 8;

/**
 * Listens on the simulated network, and starts a broker-side client session for each connection.
 */
export async function openGateway(network: Network, modules: SessionModules): Promise<void> {
  await network.listen({ host: 'any', port: GATEWAY_PORT }, (connection) => {
    new Session(modules, connection);
  });
}

export class ResumingReader {
  readonly violations: string[] = [];
  /** The gaps that the broker reported. */
  readonly gaps: Continuity[] = [];
  readonly values: string[] = [];
  next = 0;
  connects = 0;
  private isStopped = false;
  private client: BrokerClient | undefined;
  private lastEpoch: Term | undefined;
  private topicId: Uuid | undefined;
  private readonly modules: {
    readonly network: Network;
    readonly clock: Clock;
    readonly random: SimRandom;
    readonly tp: TopicPartition;
    /** The address of the next broker to try. */
    readonly addressOf: (attempt: number) => Address;
  };

  constructor(modules: ResumingReader['modules']) {
    this.modules = modules;
  }

  async run(): Promise<void> {
    for (let attempt = 0; !this.isStopped; attempt += 1) {
      try {
        await this.readUntilCut(attempt);
      } catch (error) {
        const isExpected = error instanceof BrokerError && error.retriable;
        if (!isExpected && !String(error).includes('NetworkFault'))
          this.violations.push(String(error));
      }
      await this.pause(PAUSE_MS_MAX);
    }
  }

  stop(): void {
    this.isStopped = true;
    void this.client?.close();
  }

  private async readUntilCut(attempt: number): Promise<void> {
    const { network, clock, random, tp, addressOf } = this.modules;
    const connection = await network.connect(addressOf(attempt));
    const options = { clientName: 'reader', requestTimeoutMs: 3000, silenceMsMax: 5000 };
    const client = new BrokerClient(connection, clock, options);
    this.client = client;
    try {
      if (this.isStopped) return;
      await client.sendHello('0');
      let end = (): void => {};
      const ended = new Promise<void>((resolve) => (end = resolve));
      const subscription = client.subscribe({
        ...tp,
        start: { offset: this.next },
        ...(this.lastEpoch === undefined ? {} : { lastEpoch: this.lastEpoch }),
        ...(this.topicId === undefined ? {} : { topicId: this.topicId }),
        creditBytes: random.integer(1, CREDIT_BYTES_MAX),
        creditRecords: random.integer(1, CREDIT_RECORDS_MAX),
        onRecords: (batches, info) => {
          this.read(batches, info);
          const bytes = batches.reduce((sum, batch) => sum + batch.length, 0);
          const records = batches.reduce((sum, batch) => sum + recordsCountAt(batch), 0);
          void this.pause(PAUSE_MS_MAX).then(() => subscription.addCredit(bytes, records));
        },
        onEnded: end,
      });
      this.begin(await subscription.started);
      this.connects += 1;
      await ended;
    } finally {
      void client.close();
    }
  }

  private begin({ startOffset, topicId, continuity }: SubscriptionStart): void {
    this.topicId = topicId;
    const from = this.next;
    this.follow(continuity);
    if (startOffset !== this.next)
      this.violations.push(`asked for ${from}, started at ${startOffset}`);
  }

  private read(batches: readonly Uint8Array[], info: RecordsInfo): void {
    this.follow(info.continuity);
    for (const batch of batches) {
      for (const record of iterateRecords(batch)) {
        if (record.offset < this.next) continue;
        if (record.offset !== this.next) {
          this.violations.push(`expected offset ${this.next}, but got ${record.offset}`);
        }
        this.values.push(new TextDecoder().decode(record.value ?? undefined));
        this.next = record.offset + 1;
        this.lastEpoch = term(leaderEpochAt(batch));
      }
    }
  }

  private follow(continuity: Continuity): void {
    if (continuity.kind === 'contiguous') return;
    this.gaps.push(continuity);
    if (continuity.kind === 'truncated') {
      this.next = continuity.from;
    } else {
      if (continuity.from !== this.next) {
        this.violations.push(
          `at offset ${this.next}, the reader was notified of a gap from ${continuity.from}`,
        );
      }
      this.next = continuity.to;
    }
    this.lastEpoch = undefined;
  }

  private pause(msMax: number): Promise<void> {
    const { clock, random } = this.modules;
    return new Promise((resolve) => clock.setTimer(random.integer(0, msMax), resolve));
  }
}
