/**
 * Validates and copies the arguments of `schedule` and `cancelScheduled`. This runs before the
 * first await, because the caller may reuse its arrays, buffers and dates once the call returns.
 */
import { delayMsOf } from '../../model/duration.ts';
import { dueTimeMsOf } from '../../model/time.ts';
import type { NewRecord } from '../../record/batch-builder.ts';
import { KafkaJSNonRetriableError as Invalid } from '../errors.ts';
import type { Message, ScheduleRecord } from '../types/producer.ts';
import { encodeMessage } from './encode-message.ts';

export interface ScheduleCall {
  readonly topic: string;
  readonly time: { readonly atMs: number } | { readonly delayMs: number };
  readonly messages: readonly {
    id: string;
    /** For the partitioner. It has the id only if the caller gave one. */
    readonly message: Message & { readonly id?: string };
    readonly record: Required<Pick<NewRecord, 'key' | 'value' | 'headers'>>;
  }[];
}

export interface CancelCall {
  readonly topic: string;
  readonly ids: readonly string[];
}

export function scheduleCall(call: ScheduleRecord, newId: () => string): ScheduleCall {
  const topic = topicOf(call);
  const time = timeOf(call);
  if (!Array.isArray(call.messages)) throw new Invalid('messages must be an array.');
  const messages = call.messages.map((given) => {
    if (given?.value === undefined)
      throw new Invalid('Each message needs a value, which may be null.');
    const { key, value, headers = [] } = encodeMessage(given, 0);
    const record = {
      key: copyOf(key),
      value: copyOf(value),
      headers: headers.map((header) => ({ ...header, value: copyOf(header.value) })),
    };
    const message = {
      ...given,
      partition: given.partition,
      key: ArrayBuffer.isView(given.key) ? record.key : given.key,
      value: ArrayBuffer.isView(given.value) ? record.value : given.value,
      headers: given.headers && { ...given.headers },
    } as Message;
    return { id: checkId(given.id ?? newId()), message, record };
  });
  return { topic, time, messages };
}

export function cancelCall(call: CancelCall): CancelCall {
  const topic = topicOf(call);
  if (!Array.isArray(call.ids)) throw new Invalid('ids must be an array.');
  return { topic, ids: call.ids.map(checkId) };
}

function copyOf(bytes: Uint8Array | null): Uint8Array | null {
  return bytes && new Uint8Array(bytes);
}

function timeOf({ at, delay }: ScheduleRecord): ScheduleCall['time'] {
  if ((at === undefined) === (delay === undefined)) throw new Invalid('Set either delay or at.');
  const [atMs, delayMs] = [dueTimeMsOf(at), delayMsOf(delay)];
  if (atMs !== undefined) return { atMs };
  if (delayMs !== undefined) return { delayMs: Math.ceil(delayMs) };
  throw new Invalid(
    at === undefined
      ? "delay must be a number of milliseconds, or a duration such as '90s' or '24h'."
      : 'at must be a Date, milliseconds since 1970 or an ISO time with a zone, and after 2000.',
  );
}

function topicOf(call: { readonly topic: string }): string {
  if (typeof call?.topic === 'string' && call.topic !== '') return call.topic;
  throw new Invalid('topic must be the name of a topic.');
}

/**
 * Rejects an id with unpaired surrogates. UTF-8 encoding replaces them, so two different ids could
 * become identical.
 */
function checkId(id: unknown): string {
  if (typeof id === 'string' && !/\p{Surrogate}/u.test(id)) return id;
  throw new Invalid('The id of a scheduled record must be a well-formed string.');
}
