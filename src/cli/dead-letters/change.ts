/** Runs `retry` and `delete`, and explains what they could not do. */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { sharesOf } from '../../broker/diagnostics/groups/describe-share-group.ts';
import {
  checkSubscribed,
  discard,
  findForeign,
  putBack,
  type Step,
} from '../../client/dead-letters/actions.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import type { DeadLetterQueue } from '../../client/dead-letters/list-dead-letters.ts';
import type { Writer } from '../../client/dead-letters/receipt-writer.ts';
import { CliError } from '../cli-error.ts';
import { withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import type { UseBroker } from '../connect/cluster-client.ts';
import { mayWriteAgain, retrying, retryingAtStart } from '../connect/retry-rules.ts';
import { eachOf } from '../group/group-offsets.ts';
import { oneLine } from '../output/table.ts';
import { interruption } from '../shutdown-signals.ts';
import { BrokerError } from '../../model/errors.ts';

export interface ChangeOptions extends BrokerOption {
  readonly trustCopies?: boolean;
}

/**
 * Throws if one of the dead letters must not be retried, so that nothing is written. Otherwise
 * returns a warning about the retry's effects, if any.
 */
export async function checkRetry(
  broker: BrokerApi,
  queue: DeadLetterQueue,
  letters: readonly DeadLetter[],
): Promise<string | undefined> {
  const [foreign] = await findForeign(sharesOf(broker), queue, letters);
  if (foreign !== undefined && queue.groupType === 'share') {
    // The group's offsets omit the topics that the caller may not describe.
    const [source] = await broker.describeTopics([foreign.source.topic]);
    if (source?.error?.name === 'TOPIC_AUTHORIZATION_FAILED')
      throw new BrokerError(source.error.name, source.error);
  }
  if (foreign !== undefined) throw foreignError(queue, foreign);
  const refusal = await checkSubscribed(broker, queue, letters);
  if (refusal) throw new CliError(oneLine(refusal.problem), refusal.next);
  return queue.appendsToSource ? await otherReaders(broker, queue, letters) : undefined;
}

/** Adds to `done.count` as it goes, so that the count is right even if it throws. */
export async function changeDeadLetters(
  action: 'retry' | 'delete',
  { queue, letters }: { readonly queue: DeadLetterQueue; readonly letters: readonly DeadLetter[] },
  options: ChangeOptions,
  done: { count: number },
): Promise<void> {
  const interrupted = interruption();
  const trusting = { ...queue, trustsCopies: options.trustCopies === true };
  const change = action === 'retry' ? putBack : discard;
  const steps: Step[] = [];
  await withCluster(options, async (client) => {
    const broker = retryingBroker((call) => client.use(call));
    for await (const step of change(broker, trusting, letters)) {
      done.count += step.settled.length;
      steps.push(step);
      if (interrupted.aborted) break;
    }
  });
  const skipped = steps.flatMap((step) => step.skipped);
  const left = letters.length - done.count - skipped.length;
  if (left > 0) {
    throw new CliError(
      `Interrupted with ${countOf(left, 'dead letter')} left.`,
      'run the command again; it skips those that are done.',
    );
  }
  reportSkipped(skipped, queue);
}

/** Repeats a request only if it had no effect, because a second write would be a duplicate. */
function retryingBroker(use: UseBroker): Writer & ShareApi {
  const call: UseBroker = (request) => retrying(() => use(request), retryingAtStart(mayWriteAgain));
  return {
    describeTopics: (names) => call((broker) => broker.describeTopics(names)),
    listOffsets: (request) => call((broker) => broker.listOffsets(request)),
    fetch: (request) => call((broker) => broker.fetch(request)),
    produce: (request) => call((broker) => broker.produce(request)),
    share: (request) => call((broker) => sharesOf(broker).share(request)),
  };
}

function foreignError({ groupType, topic }: DeadLetterQueue, letter: DeadLetter): CliError {
  const { id, groupId, source, retryIn } = letter;
  if (groupType === 'share') {
    return new CliError(
      oneLine(
        `Group "${groupId}" does not read ${source.topic}, so it would not receive ${id} again.`,
      ),
      'start a worker that subscribes to that topic, choose other records, or delete the dead letter.',
    );
  }
  if (retryIn === undefined) {
    return new CliError(
      oneLine(`${id} does not name a retry topic, so it cannot be retried.`),
      'choose other records, or delete this one.',
    );
  }
  return new CliError(
    oneLine(`${id} would go to ${retryIn}, but ${topic} is not named after that group.`),
    `if you trust everyone who may write to ${topic} to send records to that group, add: --group ${groupId}`,
  );
}

/**
 * Builds the warning that the topic's other consumers will also receive the retried records. It is
 * shown even if no other group is found, because the client may not be allowed to see all groups.
 */
async function otherReaders(
  broker: BrokerApi,
  { groupId = '' }: DeadLetterQueue,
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
function reportSkipped(skipped: Step['skipped'], { groupId = '', topic }: DeadLetterQueue): void {
  const copyRecords = shellOperand(groupId, '--set errors.deadletterqueue.copy.record.enable=true');
  const reasons = [
    ['foreign', 'the group no longer reads that topic', 'start a worker that subscribes to it.'],
    [
      'mismatched',
      'the dead letter differs from the record at that offset, so it is forged or the topic was recreated',
      'inspect it with "dead-letters show", and remove it with "dead-letters delete".',
    ],
    [
      'unverified',
      `the original record is gone or not readable, and anyone who may write to ${topic} could have forged the copy`,
      'check it with "dead-letters show", then run this command again with --trust-copies --append-to-source. All other groups of its topic then receive it too.',
    ],
    [
      'lacking',
      'the dead letter has no copy of the record, and its topic no longer has it',
      `remove such dead letters with "dead-letters delete", and copy records from now on: npx flotilla group config ${copyRecords}`,
    ],
  ] as const;
  for (const [kind, why, next] of reasons) {
    const ids = skipped.filter(({ reason }) => reason === kind).map(({ id }) => id);
    if (ids.length > 0)
      throw new CliError(`${showPartitions(ids)} cannot be retried: ${why}.`, next);
  }
}
