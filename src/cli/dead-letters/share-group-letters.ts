import type { BrokerApi } from '../../api/broker-api.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { sharesOf } from '../../broker/diagnostics/groups/describe-share-group.ts';
import {
  headersOfRecord,
  listDeadLetters,
  topicsRead,
  type DeadLetter,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import { DeadLetterReader } from '../../client/dead-letters/dead-letter-reader.ts';
import { discard, putBack, type Step } from '../../client/dead-letters/actions.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { decompressed } from '../batch-compression.ts';
import { CliError } from '../cli-error.ts';
import { withCluster } from '../connect/broker-urls.ts';
import { eachOf } from '../group/group-offsets.ts';
import { oneLine } from '../output/table.ts';
import { interruption } from '../shutdown-signals.ts';
import type { ChangeOptions, DeadLetterTopic } from './dead-letter-topic.ts';

/** The dead letters that the brokers have written for a share group. */
export class ShareGroupLetters implements DeadLetterTopic<DeadLetter> {
  private readonly queue: DeadLetterQueue;

  constructor(topic: string, groupId: string) {
    this.queue = { groupId, topic, decompress: decompressed };
  }

  list(broker: BrokerApi): Promise<DeadLetter[]> {
    return listDeadLetters(broker, this.queue);
  }

  async recordOf(broker: BrokerApi, letter: DeadLetter): Promise<RecordView | undefined> {
    const stored = await new DeadLetterReader(broker, decompressed).of(letter);
    return stored && { ...stored, headers: headersOfRecord(stored) };
  }

  async checkRetry(broker: BrokerApi, letters: readonly DeadLetter[]): Promise<string> {
    await checkSources(broker, this.queue.groupId, letters);
    return await otherReaders(broker, this.queue.groupId, letters);
  }

  /** A failed request is not sent again, because it may already have written the records back. */
  async change(
    action: 'retry' | 'delete',
    letters: readonly DeadLetter[],
    options: ChangeOptions,
    done: { count: number },
  ): Promise<void> {
    const interrupted = interruption();
    const queue = { ...this.queue, trustsCopies: options.trustCopies === true };
    const change = action === 'retry' ? putBack : discard;
    const steps: Step[] = [];
    await withCluster(options, (client) =>
      client.use(async (broker) => {
        for await (const step of change(broker, queue, letters)) {
          done.count += step.settled.length;
          steps.push(step);
          if (interrupted.aborted) break;
        }
      }),
    );
    const left = letters.length - steps.flatMap((step) => Object.values(step).flat()).length;
    if (left > 0) {
      throw new CliError(
        `Interrupted with ${countOf(left, 'dead letter')} left.`,
        'run the command again; it skips those that are done.',
      );
    }
    reportSkipped(steps, queue);
  }
}

/**
 * Checks that the group reads the source topic that each dead letter names. A retry writes the
 * record back to that topic, so a forged dead letter could otherwise trick an operator into writing
 * to any topic.
 */
async function checkSources(
  broker: BrokerApi,
  groupId: string,
  letters: readonly DeadLetter[],
): Promise<void> {
  const { partitions } = await sharesOf(broker).share<'offsets'>({ kind: 'offsets', groupId });
  const read = topicsRead(partitions);
  const unread = letters.find(({ source }) => !read.has(source.topic));
  if (unread === undefined) return;
  throw new CliError(
    oneLine(
      `Group "${groupId}" does not read ${unread.source.topic}, so it would not receive ${unread.id} again.`,
    ),
    'start a worker that subscribes to that topic, choose other records, or delete the dead letter.',
  );
}

/**
 * Builds the warning that the topic's other consumers will also receive the retried records. It is
 * shown even if no other group is found, because the client may not be allowed to see all groups.
 */
async function otherReaders(
  broker: BrokerApi,
  groupId: string,
  letters: readonly DeadLetter[],
): Promise<string> {
  const topics = [...new Set(letters.map(({ source }) => source.topic))];
  const listed = await eachOf(topics, (topic) =>
    broker.group<'list'>({ kind: 'list', topic }).catch(() => ({ groups: [] })),
  );
  const others = new Set(listed.flatMap(({ groups }) => groups.map(({ groupId }) => groupId)));
  others.delete(groupId);
  const named = others.size === 0 ? '' : `: currently ${showPartitions([...others].toSorted())}`;
  return `A retried dead letter becomes a new record in ${showPartitions(topics)}. All other consumers of that topic also receive it again${named}.`;
}

/**
 * Throws if any dead letters were skipped. If they were skipped for different reasons, the error
 * reports the most serious one.
 */
function reportSkipped(steps: readonly Step[], { groupId, topic }: DeadLetterQueue): void {
  const copyRecords = shellOperand(groupId, '--set errors.deadletterqueue.copy.record.enable=true');
  const reasons = [
    [
      'mismatched',
      'the dead letter differs from the record at that offset, so it is forged or the topic was recreated',
      'inspect it with "dead-letters show", and remove it with "dead-letters delete".',
    ],
    [
      'unverified',
      `the original record is gone or not readable, and anyone who may write to ${topic} could have forged the copy`,
      'check it with "dead-letters show", then run this command again with --trust-copies.',
    ],
    [
      'lacking',
      'the dead letter has no copy of the record, and its topic no longer has it',
      `remove such dead letters with "dead-letters delete", and copy records from now on: npx flotilla group config ${copyRecords}`,
    ],
  ] as const;
  for (const [kind, why, next] of reasons) {
    const ids = steps.flatMap((step) => step[kind].map(({ id }) => id));
    if (ids.length > 0)
      throw new CliError(`${showPartitions(ids)} cannot be retried: ${why}.`, next);
  }
}
