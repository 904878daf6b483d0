/**
 * The dead letters of one group. Brokers write those of a share group, and consumers write those of
 * a consumer group, in different formats. This interface hides the difference from the commands.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { DeadLetter } from '../../client/dead-letters/list-dead-letters.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import type { BrokerOption } from '../connect/broker-urls.ts';

export type Letter = Pick<
  DeadLetter,
  'id' | 'source' | 'place' | 'atMs' | 'attempts' | 'reason' | 'key' | 'hasRecord'
>;

export interface ChangeOptions extends BrokerOption {
  readonly trustCopies?: boolean;
}

export interface DeadLetterTopic<Found extends Letter = Letter> {
  list(broker: BrokerApi): Promise<Found[]>;
  /** Returns the record that failed, or undefined if it no longer exists. */
  recordOf(broker: BrokerApi, letter: Found): Promise<RecordView | undefined>;
  /** Throws if the retry is not safe. Otherwise returns a warning about its effects, if any. */
  checkRetry(broker: BrokerApi, letters: readonly Found[]): Promise<string | undefined>;
  /**
   * Retries or deletes exactly these dead letters, and adds to `done.count` as it goes, so that the
   * count is right even if it throws.
   */
  change(
    action: 'retry' | 'delete',
    letters: readonly Found[],
    options: ChangeOptions,
    done: { count: number },
  ): Promise<void>;
}
