/**
 * DescribeClientQuotas v0-1. With `strict`, an entity matches only if it has no components other
 * than those in the filter.
 */
import { listQuotas } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { QuotaEntity } from '../../../model/quotas.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { isQuotaType, partsOf, quotaFieldOf } from '../quota-entities.ts';

type Component = RequestBody<'DescribeClientQuotas'>['components'][number];
type Passes = (entity: QuotaEntity) => boolean;

const [EXACT, DEFAULT, ANY] = [0, 1, 2];

export const describeClientQuotas: Handler<'DescribeClientQuotas'> = async (
  { body },
  { broker },
) => {
  const { components, strict } = body;
  try {
    const quotas = await broker.ask(listQuotas, {});
    const filters = components.map(filterOf);
    const found = quotas.filter(
      (quota) =>
        filters.every((passes) => passes(quota)) &&
        (!strict || partsOf(quota).length === components.length),
    );
    return {
      errorCode: NO_ERROR,
      errorMessage: null,
      entries: found.map((quota) => ({
        entity: partsOf(quota),
        values: Object.entries(quota.limits).map(([key, value]) => ({ key, value })),
      })),
    };
  } catch (error) {
    return { ...kafkaError(error), entries: null };
  }
};

function filterOf({ entityType, matchType, match }: Component): Passes {
  // Flotilla has no IP quotas. Return no matches instead of an error, because `kafka-configs
  // --describe` queries every entity type.
  if (entityType === 'ip') return () => false;
  if (!isQuotaType(entityType)) {
    throw new BrokerError('UNSUPPORTED_VERSION', `There are no quotas for "${entityType}".`);
  }
  const field = quotaFieldOf(entityType);
  if (matchType === EXACT && match !== null) return (entity) => entity[field] === match;
  if (matchType === DEFAULT) return (entity) => entity[field] === null;
  if (matchType === ANY) return (entity) => entity[field] !== undefined;
  throw new BrokerError('INVALID_REQUEST', `A filter for "${entityType}" is not valid.`);
}
