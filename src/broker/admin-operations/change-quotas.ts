import { WILDCARD } from '../../model/acl.ts';
import type { QuotaChange } from '../../model/quotas.ts';
import { checkQuota } from '../access-control/quotas/validate-quota.ts';
import { changeOfQuotas } from '../access-control/quotas/quota-entries.ts';
import { changeEntries } from './change-entries.ts';
import { operation, type AuditedChange } from './define-admin-operation.ts';
import { quotaChangeFromWire, quotaToWire } from '../../api/wire/quota-codec.ts';
import { DONE, requestIn } from './codecs.ts';

/** Applies all changes or none. */
export const changeQuotas = operation({
  name: 'change-quotas',
  needs: 'alter-configs',
  request: requestIn(
    'changeQuotas',
    ({ quotas }): readonly QuotaChange[] => (quotas ?? []).map(quotaChangeFromWire),
    (changes) => ({ quotas: changes.map(quotaToWire) }),
  ),
  answer: DONE,
  changesIn: (changes) => changes.map(changed),
  execute: async (broker, changes) => {
    for (const one of changes) checkQuota(one);
    await changeEntries(broker, (image) => changeOfQuotas(image, changes));
  },
});

function changed({ user, clientId, limits }: QuotaChange): AuditedChange {
  const limited = Object.entries(limits).map(([name, value]) => [name, value ?? 'none'] as const);
  return [
    'quota-changed',
    {
      ...(user === undefined ? {} : { user: user ?? WILDCARD }),
      ...(clientId === undefined ? {} : { clientId: clientId ?? WILDCARD }),
      ...Object.fromEntries(limited),
    },
  ];
}
