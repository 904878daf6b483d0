/**
 * Compares the responses of Kafka and Flotilla field by field, and separates known differences from
 * unexpected ones.
 */
import type { Answer } from './comparable.ts';
import type { KnownDifference } from './known-differences.ts';

export interface Difference {
  /**
   * Identifies the response field that differs. It consists of the API name and version, the test
   * step's title, and the path to the field. For example: `Metadata 13, all topics:
   * topics.a.partitions.0.leaderId`.
   */
  readonly where: string;
  readonly kafka: Answer | undefined;
  readonly flotilla: Answer | undefined;
  /**
   * True if both brokers returned the same error code, and the difference is in another field of
   * that error response.
   */
  readonly isBesideError: boolean;
}

/**
 * Matches the high watermark of the metadata log. It is left out of the comparison, because Kafka
 * and Flotilla write different metadata logs.
 */
const OF_EACH_BROKER = /^DescribeQuorum .*of the metadata partition:.*highWatermark$/;

export function compare(
  kafka: ReadonlyMap<string, Answer>,
  flotilla: ReadonlyMap<string, Answer>,
): Difference[] {
  const asked = new Set([...kafka.keys(), ...flotilla.keys()]);
  return [...asked]
    .flatMap((key) => differencesOf(`${key}:`, kafka.get(key), flotilla.get(key)))
    .filter(({ where }) => !OF_EACH_BROKER.test(where));
}

function differencesOf(
  where: string,
  kafka: Answer | undefined,
  flotilla: Answer | undefined,
  isBesideError = false,
): Difference[] {
  if (kafka === flotilla) return [];
  if (!isObject(kafka) || !isObject(flotilla)) return [{ where, kafka, flotilla, isBesideError }];
  const error = kafka['errorCode'];
  // If the error codes differ, report only that difference. The other fields of a response depend
  // on its error code.
  const isSameError = error === flotilla['errorCode'];
  const fields = isSameError ? Object.keys({ ...kafka, ...flotilla }) : ['errorCode'];
  return fields.flatMap((field) => {
    // If Kafka sends no error message, Flotilla is allowed to send one.
    if (field === 'errorMessage' && kafka[field] === null) return [];
    const inner = where.endsWith(':') ? `${where} ${field}` : `${where}.${field}`;
    const isBeside = isSameError && error !== undefined && error !== 0;
    return differencesOf(inner, kafka[field], flotilla[field], isBesideError || isBeside);
  });
}

function isObject(answer: Answer | undefined): answer is { readonly [field: string]: Answer } {
  return typeof answer === 'object' && answer !== null;
}

export interface Judgement {
  readonly unknown: readonly Difference[];
  /** How many times each known difference occurred. */
  readonly counts: ReadonlyMap<KnownDifference, number>;
}

export function judge(
  differences: readonly Difference[],
  known: readonly KnownDifference[],
): Judgement {
  const counts = new Map(known.map((one) => [one, 0]));
  const unknown = differences.filter((difference) => {
    const reason = known.find((one) => isMeant(one, difference));
    if (reason !== undefined) counts.set(reason, counts.get(reason)! + 1);
    return reason === undefined;
  });
  return { unknown, counts };
}

function isMeant(
  { where, kafka, isBesideError }: KnownDifference,
  difference: Difference,
): boolean {
  if (kafka !== undefined && kafka !== difference.kafka) return false;
  if (isBesideError === true && !difference.isBesideError) return false;
  return where.test(difference.where);
}
