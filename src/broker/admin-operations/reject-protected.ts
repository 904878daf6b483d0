import { changeRefusal, deletionRefusal, trimRefusal } from '../../metadata/topic-protection.ts';
import type { BrokerError } from '../../model/errors.ts';
import type { OperationContext } from './operation-context.ts';

/**
 * Rejects a deletion, a trim or config changes if the topic is protected against them. Call this
 * before anything is uploaded or closed. The controller checks deletions and config changes again.
 */
export async function rejectProtected(
  broker: Pick<OperationContext, 'image' | 'config' | 'caughtUp'>,
  name: string,
  change: 'delete' | 'trim' | ReadonlyMap<string, string | null>,
): Promise<void> {
  const refusalNow = (): BrokerError | undefined => {
    const image = broker.image();
    const topic = image.topic(name);
    if (topic === undefined) return undefined;
    if (change === 'delete') return deletionRefusal(image, topic, broker.config);
    if (change === 'trim') return trimRefusal(image, topic, broker.config);
    return changeRefusal(topic, change, broker.config);
  };
  if (refusalNow() === undefined) return;
  // The protection may just have been lifted through another broker.
  await broker.caughtUp().catch(() => undefined);
  const refusal = refusalNow();
  if (refusal !== undefined) throw refusal;
}
