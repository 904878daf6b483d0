import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { connection } from '../broker-client/broker-connection.ts';
import type { OverviewCount } from './warnings.ts';

const INTERVAL_MS = 15_000;

/**
 * Returns the dead letter counts, which are refreshed periodically. The list is empty until the
 * first count is complete. With `groupId`, it has only that consumer group's.
 */
export function useDeadLetters(groupId?: string): readonly OverviewCount[] {
  const counts = useSignal<readonly OverviewCount[]>([]);
  const broker = connection.value;
  useEffect(() => {
    if (broker === undefined) return undefined;
    const counter = import('./dead-letter-counter.ts').then(
      ({ DeadLetterCounter }) => new DeadLetterCounter(broker, groupId),
    );
    let isActive = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const refresh = async (): Promise<void> => {
      // If the connection is lost, keep the previous counts until a new connection restarts this
      // effect.
      const latest = await counter.then((loaded) => loaded.count()).catch(() => counts.peek());
      if (!isActive) return;
      counts.value = latest;
      timer = setTimeout(() => void refresh(), INTERVAL_MS);
    };
    void refresh();
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [broker, groupId, counts]);
  return counts.value;
}
