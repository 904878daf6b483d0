import type { BrokerApi } from '../../api/broker-api.ts';
import {
  groupOfParkedTopic,
  groupOfRetryTopic,
} from '../../client/consumer/retries/retry-headers.ts';
import {
  changeParked,
  deleteParked,
  readParked,
  retryParked,
  type ParkedChange,
  type ParkedRecord,
} from '../../client/dead-letters/parked-records.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { decompressed as decompress } from '../batch-compression.ts';
import { CliError } from '../cli-error.ts';
import { changeCluster } from '../output-options.ts';
import { oneLine } from '../output/table.ts';
import type { ChangeOptions, DeadLetterTopic, Letter } from './dead-letter-topic.ts';

export interface ConsumerLetter extends Letter {
  /** The retry topic that a retry writes the record to. */
  readonly retryIn: string | undefined;
}

/** The dead letters that consumers with `retryLater` have written to a topic. */
export class ConsumerGroupLetters implements DeadLetterTopic<ConsumerLetter> {
  private readonly topic: string;
  /** Undefined selects the dead letters of all groups. */
  private readonly groupId: string | undefined;

  constructor(topic: string, groupId: string | undefined) {
    this.topic = topic;
    this.groupId = groupId;
  }

  async list(broker: BrokerApi): Promise<ConsumerLetter[]> {
    const letters: ConsumerLetter[] = [];
    for await (const record of readParked(broker, this.topic, { decompress })) {
      const letter = letterOf(record);
      if (this.isSelected(letter)) letters.push(letter);
    }
    return letters;
  }

  async recordOf(broker: BrokerApi, { id }: ConsumerLetter): Promise<RecordView | undefined> {
    for await (const record of readParked(broker, this.topic, { ids: [id], decompress })) {
      const { facts, key, value, headers } = record;
      const [offset, timestampMs] = [Number(facts.offset), Number(facts.timestamp)];
      return { offset, timestampMs, key, value, headers };
    }
    return undefined;
  }

  /**
   * `retryParked` makes the same checks, but a chunk at a time. Checking all records first ensures
   * that nothing is written if one of them is invalid.
   */
  async checkRetry(_: BrokerApi, letters: readonly ConsumerLetter[]): Promise<undefined> {
    const { topic, groupId = groupOfParkedTopic(topic) } = this;
    for (const letter of letters) {
      const { id, retryIn } = letter;
      if (retryIn === undefined) {
        throw new CliError(
          oneLine(`${id} does not name a retry topic, so it cannot be retried.`),
          'choose other records, or delete this one.',
        );
      }
      if (this.groupOf(letter) === groupId) continue;
      throw new CliError(
        oneLine(`${id} would go to ${retryIn}, but ${topic} is not named after that group.`),
        `if you trust everyone who may write to ${topic} to send records to that group, add: --group ${this.groupOf(letter)}`,
      );
    }
    return undefined;
  }

  async change(
    action: 'retry' | 'delete',
    letters: readonly ConsumerLetter[],
    options: ChangeOptions,
    done: { count: number },
  ): Promise<void> {
    const change: ParkedChange = async (broker, found) => {
      // In a shared topic, another group may have replaced a record since it was listed.
      const records = found.filter((record) => this.isSelected(letterOf(record)));
      await (action === 'retry' ? retryParked : deleteParked)(broker, records, this.groupId);
      done.count += records.length;
    };
    const ids = letters.map(({ id }) => id);
    // Repeating this after an error is safe, because the records that are done have left the list.
    await changeCluster(options, (broker) =>
      changeParked(broker, this.topic, change, { ids, decompress }),
    );
  }

  private isSelected(letter: ConsumerLetter): boolean {
    return this.groupId === undefined || this.groupOf(letter) === this.groupId;
  }

  private groupOf({ retryIn }: ConsumerLetter): string | undefined {
    return retryIn === undefined ? groupOfParkedTopic(this.topic) : groupOfRetryTopic(retryIn);
  }
}

function letterOf({ id, facts, place, parkedAtMs, key }: ParkedRecord): ConsumerLetter {
  return {
    id,
    source: { topic: facts.topic, partition: facts.partition, offset: Number(facts.offset) },
    place,
    atMs: parkedAtMs,
    attempts: facts.failures,
    reason: facts.reason,
    key: key === null ? undefined : Buffer.from(key).toString(),
    hasRecord: true,
    retryIn: facts.retryIn,
  };
}
