import { readQuotas } from '../access-control/quotas/quota-entries.ts';
import { operation } from './define-admin-operation.ts';
import { quotaFromWire, quotaToWire } from '../../api/wire/quota-codec.ts';
import { responseIn, emptyIn } from './codecs.ts';

export const listQuotas = operation({
  name: 'list-quotas',
  needs: 'describe-configs',
  request: emptyIn('listQuotas'),
  answer: responseIn(
    'quotas',
    ({ quotas }) => (quotas ?? []).map(quotaFromWire),
    (quotas) => ({ quotas: quotas.map(quotaToWire) }),
  ),
  execute: async ({ image, caughtUp }) => {
    // Catch up with the metadata log first, so that a client sees a change that it has just made
    // through another broker.
    await caughtUp();
    return readQuotas(image());
  },
});
