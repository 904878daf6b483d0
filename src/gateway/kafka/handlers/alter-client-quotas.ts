/**
 * AlterClientQuotas v0-1: each entry has its own result. Limits that the request does not mention
 * are unchanged.
 */
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import { checkQuota } from '../../../broker/access-control/quotas/validate-quota.ts';
import { changeQuotas } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import { isQuotaLimit, QUOTA_LIMITS, type QuotaChange } from '../../../model/quotas.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR, type Rejection } from '../error-codes.ts';
import { quotaEntityOf } from '../quota-entities.ts';

type RequestedEntry = RequestBody<'AlterClientQuotas'>['entries'][number];

const DONE = { errorCode: NO_ERROR, errorMessage: null };

export const alterClientQuotas: Handler<'AlterClientQuotas'> = async (
  { body },
  { broker, access },
) => {
  const { entries, validateOnly } = body;
  const response = (outcomeOf: (at: number) => Rejection | typeof DONE) => ({
    entries: entries.map(({ entity }, at) => ({ ...outcomeOf(at), entity })),
  });
  const rejected = refusalOf(access, 'alter-configs', { kind: 'cluster' });
  if (rejected !== undefined) return response(() => kafkaError(rejected));
  const changes: QuotaChange[] = [];
  const outcomes = entries.map((wanted) => {
    try {
      changes.push(changeOf(wanted));
      return DONE;
    } catch (error) {
      return kafkaError(error);
    }
  });
  try {
    if (!validateOnly && changes.length > 0) await broker.ask(changeQuotas, changes);
    return response((at) => outcomes[at]!);
  } catch (error) {
    const rejection = kafkaError(error);
    return response(() => rejection);
  }
};

function changeOf({ entity, ops }: RequestedEntry): QuotaChange {
  const limits = ops.map(({ key, value, remove }) => {
    if (isQuotaLimit(key)) {
      if (!remove && key.endsWith('_byte_rate') && !Number.isInteger(value)) {
        throw new BrokerError('INVALID_REQUEST', `${key} must be a whole number of bytes.`);
      }
      return [key, remove ? null : value] as const;
    }
    throw new BrokerError(
      'INVALID_REQUEST',
      `There is no quota "${key}"; the supported quotas are ${QUOTA_LIMITS.join(', ')}.`,
    );
  });
  const change = { ...quotaEntityOf(entity), limits: Object.fromEntries(limits) };
  checkQuota(change);
  return change;
}
