/** The settings and state shared by the components of one share consumer. */
import type { RateLimit } from '../../api/share/rate-window.ts';
import type { Duration } from '../../model/duration.ts';
import { backoffMs } from '../../platform/timers.ts';
import type { ClientCluster } from '../cluster/client-cluster.ts';
import type { EventEmitter } from '../instrumentation-events.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import type { Logger } from '../types/config.ts';
import type { ShareConsumerPayloads } from '../types/share.ts';
import type { OptionChecker } from '../../model/option-checker.ts';

export interface ShareSettings {
  readonly groupId: string;
  readonly concurrency: number;
  readonly fetchAhead: number;
  readonly handlerTimeout: number;
  readonly retryDelay: ((attempt: number, error: Error) => Duration) | undefined;
  readonly deadLetterTopic: string | false | undefined;
  readonly attempts: number | undefined;
  readonly rateLimit: RateLimit | undefined;
  readonly allowAutoTopicCreation: boolean;
}

export interface ShareContext extends ShareSettings {
  readonly platform: ClientPlatform;
  readonly cluster: ClientCluster;
  readonly logger: Logger;
  readonly checker: OptionChecker;
  readonly emitter: EventEmitter<ShareConsumerPayloads>;
  readonly isPaused: () => boolean;
}

/**
 * The context of one group member. Each time a share consumer is started, it joins its group as a
 * new member and gets a new context.
 */
export interface MemberContext extends ShareContext {
  readonly memberId: string;
  readonly topics: readonly string[];
  readonly fromBeginning: boolean;
  /**
   * The longest block of the event loop to expect, judging by those so far. Concurrent jobs can block
   * one after another with no chance of a renewal in between, so the locks must outlast this.
   */
  blockMsMax: number;
}

/**
 * A record's acquisition lock lasts this much longer than the handler timeout. After a handler
 * times out, the consumer thus has time to report the failure before the lock expires.
 */
export const LOCK_MARGIN_MS = 5000;
const INT32_MAX = 0x7fff_ffff;

/** `extendedMs` is the time that is left of a job's `extend`. */
export function lockMsOf({ handlerTimeout, blockMsMax }: MemberContext, extendedMs = 0): number {
  const neededMs = Math.max(handlerTimeout, extendedMs, blockMsMax);
  return Math.min(Math.ceil(neededMs) + LOCK_MARGIN_MS, INT32_MAX);
}

/**
 * Returns the backoff after `failures` consecutive failed requests. For retriable errors it is at
 * most one second, about the duration of a failover, so that work resumes right after the failover.
 */
export function pauseMs(failures: number, isRetriable = true): number {
  return isRetriable ? backoffMs(failures - 1, { initialMs: 50, maxMs: 1000 }) : 5000;
}
