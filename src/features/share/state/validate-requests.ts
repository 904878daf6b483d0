/** Rejects requests that are invalid regardless of the group's state. */
import { BrokerError } from '../../../model/errors.ts';
import { RATE_MAX, RATE_PERIOD_MS_MAX } from '../../../api/share/rate-window.ts';
import {
  REASON_LENGTH_MAX,
  REDELIVERED_MAX,
  RETRY_AFTER_MS_MAX,
  type Acknowledgement,
  type FetchRequest,
  type HeartbeatRequest,
  type RedeliverRequest,
  type ShareMember,
} from '../../../api/share/requests.ts';

const NAME_LENGTH_MAX = 255;
const TOPICS_MAX = 1000;
const LONE_SURROGATES = /\p{Surrogate}/gu;
const encoder = new TextEncoder();

export function checkMember({ memberId }: ShareMember): void {
  if (memberId === '') throw invalid('The member id is empty; the client must generate one.');
  checkName('The member id', memberId);
}

export function checkHeartbeat(request: HeartbeatRequest): void {
  const { memberEpoch, topics } = request;
  checkMember(request);
  checkName('The client id', request.clientId);
  checkName('The host of the client', request.clientHost);
  checkName('The rack', request.rackId ?? '');
  if (memberEpoch < -1) throw invalid(`${memberEpoch} is not a valid share group member epoch.`);
  if (memberEpoch === 0 && !topics?.length) throw invalid('A joining member must list its topics.');
  checkTopics(topics ?? []);
  if (request.permits === undefined) return;
  const { max, perMs } = request.permits;
  if (!(max >= 1 && max <= RATE_MAX && perMs >= 1 && perMs <= RATE_PERIOD_MS_MAX)) {
    throw invalid(`A rate limit allows 1 to ${RATE_MAX} jobs in 1 to ${RATE_PERIOD_MS_MAX} ms.`);
  }
}

export function checkFetch(request: FetchRequest): void {
  const { recordsMax, lockMs = 1 } = request;
  checkMember(request);
  checkTopics(request.topics ?? []);
  if (!(recordsMax >= 1)) throw invalid('A fetch must ask for at least one record.');
  if (!(lockMs >= 1)) throw invalid('A lock must last at least 1 ms.');
}

export function checkRedeliver({ offsets }: RedeliverRequest): void {
  if (offsets.length === 0 || offsets.length > REDELIVERED_MAX) {
    throw invalid(`A redelivery names 1 to ${REDELIVERED_MAX} records, not ${offsets.length}.`);
  }
  if (!offsets.every(Number.isSafeInteger)) throw invalid('An offset must be a whole number.');
}

/**
 * Validates the acknowledgements, and returns them with their reasons truncated and cleaned for
 * storage.
 */
export function checkedAcknowledgements(
  acknowledgements: readonly Acknowledgement[],
): readonly Acknowledgement[] {
  let end = 0;
  return acknowledgements.map((one) => {
    const { firstOffset, lastOffset, types, afterMs = 0, reason } = one;
    if (!(firstOffset >= end && lastOffset >= firstOffset && Number.isSafeInteger(lastOffset))) {
      throw invalid('Acknowledgements must be in the order of their offsets, without overlap.');
    }
    end = lastOffset + 1;
    if (types.length !== 1 && types.length !== end - firstOffset) {
      throw invalid('An acknowledgement must have one type for all its offsets, or one for each.');
    }
    if (!(afterMs >= 0 && afterMs <= RETRY_AFTER_MS_MAX)) {
      throw invalid(`The retry delay must be 0 to ${RETRY_AFTER_MS_MAX} ms, not ${afterMs}.`);
    }
    if (reason === undefined) return one;
    return { ...one, reason: reason.slice(0, REASON_LENGTH_MAX).replace(LONE_SURROGATES, '') };
  });
}

function checkTopics(topics: readonly string[]): void {
  if (topics.length > TOPICS_MAX) {
    throw invalid(`A member names ${topics.length} topics; the maximum is ${TOPICS_MAX}.`);
  }
  // An illegal name matches no topic, as on Kafka. librdkafka would treat a refusal as fatal.
  for (const topic of topics) {
    checkName('A topic name', topic);
    const bytes = encoder.encode(topic).length;
    if (bytes > NAME_LENGTH_MAX) {
      throw invalid(`A topic name has ${bytes} bytes; the maximum is ${NAME_LENGTH_MAX}.`);
    }
  }
}

function checkName(what: string, name: string): void {
  if (name.length > NAME_LENGTH_MAX) {
    throw invalid(`${what} has ${name.length} characters; the maximum is ${NAME_LENGTH_MAX}.`);
  }
  if (name.search(LONE_SURROGATES) !== -1) throw invalid(`${what} is not well-formed text.`);
}

function invalid(what: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', what);
}
