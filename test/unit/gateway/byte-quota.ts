/** A quota of 1,000 bytes per second for one client id, for both producing and consuming. */
import { ClientQuotas } from '../../../src/broker/access-control/quotas/client-quotas.ts';
import { changeOfQuotas } from '../../../src/broker/access-control/quotas/quota-entries.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { newVersion } from '../../support/new-version.ts';

export function byteQuota(clientId: string, clock: Clock): ClientQuotas {
  const entries = new Map<string, Uint8Array>();
  const source = { entriesVersion: newVersion(), entries: () => entries };
  const change = changeOfQuotas(source, [
    { clientId, limits: { producer_byte_rate: 1000, consumer_byte_rate: 1000 } },
  ]);
  for (const { key, value } of change.set) entries.set(key, value);
  return new ClientQuotas(() => source, clock);
}
