/** What the parts of one share consumer have in common. */
import type { Cluster } from '../cluster/cluster.ts';
import type { ClientPlatform } from '../platform.ts';
import type { Logger } from '../types/config.ts';

export interface ShareSettings {
  readonly groupId: string;
  readonly concurrency: number;
  readonly fetchAhead: number;
  readonly handlerTimeout: number;
  readonly retryDelay: ((attempt: number, error: Error) => number) | undefined;
  readonly deadLetterTopic: string | false | undefined;
  readonly allowAutoTopicCreation: boolean;
}

export interface ShareContext extends ShareSettings {
  readonly platform: ClientPlatform;
  readonly cluster: Cluster;
  readonly logger: Logger;
}

/** One run of a share consumer is one member of its group. */
export interface MemberContext extends ShareContext {
  readonly memberId: string;
  readonly topics: readonly string[];
  readonly fromBeginning: boolean;
}

/** The pause after so many failed requests in a row. A fail-over takes about a second, and work should go on right after it. */
export function pauseMs(failures: number, isRetriable = true): number {
  return isRetriable ? Math.min(50 * 2 ** (failures - 1), 1000) : 5000;
}
