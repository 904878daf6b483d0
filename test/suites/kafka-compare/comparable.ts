/**
 * Normalizes a response so that Flotilla's and Kafka's responses can be compared. Values that
 * differ between any two brokers, such as ids, ports, timestamps and error messages, are replaced
 * by placeholders.
 *
 * List elements are keyed by their name or id if they have one. That way, one missing element does
 * not make all later elements differ.
 */
import { splitBatches } from '../../../src/client/connection/split-batches.ts';
import { NO_ID } from '../../../src/gateway/kafka/topic-ids.ts';

export type Answer = string | number | boolean | null | { readonly [field: string]: Answer };

/**
 * The fields whose values are expected to differ between brokers. For these, the comparison checks
 * only whether a value is present. The values -1, null and the zero UUID mean that it is absent.
 */
const ANY_VALUE: ReadonlySet<string> = new Set([
  ...['throttleTimeMs', 'producerId', 'logDir', 'partitionSize', 'totalBytes', 'usableBytes'],
  ...['topicId', 'replicaDirectoryId', 'port', 'leaderEpoch', 'errorMessage', 'documentation'],
  ...['logEndOffset', 'acknowledgeErrorMessage', 'memberEpoch', 'groupEpoch', 'assignmentEpoch'],
]);
const NOTHING: ReadonlySet<unknown> = new Set([-1, null, '', NO_ID]);
/**
 * The fields that can identify an element of a list, in order of preference. The first of these
 * fields that has a value becomes the element's key in the comparison.
 */
const NAMES = [
  ...['name', 'topic', 'topicName', 'resourceName', 'groupId', 'group', 'key', 'apiKey', 'user'],
  ...['partitionIndex', 'partition', 'index', 'nodeId', 'brokerId', 'replicaId', 'memberId'],
  ...['transactionalId', 'producerId', 'topicId'],
];
const NOW_WITHIN_MS = 600_000;
const EPOCH = { from: 12, to: 16 };

export function comparable(value: unknown, words: ReadonlyMap<string | number, string>): Answer {
  if (value === null || typeof value === 'boolean') return value;
  if (typeof value === 'string') return words.get(value) ?? value;
  if (typeof value === 'number') {
    if (Math.abs(value - Date.now()) < NOW_WITHIN_MS) return '<now>';
    return words.get(value) ?? value;
  }
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return listOf(value, words);
  return Object.fromEntries(
    Object.entries(value as object).map(([field, each]) => [field, fieldOf(field, each, words)]),
  );
}

function fieldOf(
  field: string,
  value: unknown,
  words: ReadonlyMap<string | number, string>,
): Answer {
  if (ANY_VALUE.has(field)) {
    if (value === '') return null;
    return NOTHING.has(value) ? (value as Answer) : (words.get(value as string) ?? '<any>');
  }
  if (field === 'sessionId') return value === 0 ? 0 : '<any>';
  if (field === 'records' && value instanceof Uint8Array) return recordsOf(value);
  return comparable(value, words);
}

function listOf(list: readonly unknown[], words: ReadonlyMap<string | number, string>): Answer {
  const elements: Record<string, Answer> = {};
  for (const [at, element] of list.entries()) {
    const name = nameOf(element, words) ?? String(at);
    elements[name in elements ? `${name} (${at})` : name] = comparable(element, words);
  }
  return elements;
}

function nameOf(element: unknown, words: ReadonlyMap<string | number, string>): string | undefined {
  if (typeof element !== 'object' || element === null) return undefined;
  const fields = element as Readonly<Record<string, string | number | undefined>>;
  const names = NAMES.flatMap((field) => fields[field] ?? []);
  const found = names.find((name) => !NOTHING.has(name)) ?? names[0];
  if (found === '') return 'without a name';
  return found === undefined ? undefined : String(words.get(found) ?? found);
}

/**
 * Returns the batches as hex, with their leader epochs zeroed. The epochs cannot be compared,
 * because Flotilla's is the Raft term and Kafka's starts at 0.
 */
function recordsOf(records: Uint8Array): Answer {
  const batches = splitBatches(records).map((batch) => {
    const copy = Buffer.from(batch);
    copy.fill(0, EPOCH.from, EPOCH.to);
    return copy.toString('hex');
  });
  return batches.join(' ');
}
