// Goal: if a write might have succeeded, the Kafka client never gets an error code that means that
// nothing was written.
// Method: map every error with an unknown outcome to its Kafka error code, for each kind of write.
import { describe, expect, it } from 'vitest';
import {
  adminError,
  groupError,
  partitionError,
} from '../../../../src/gateway/kafka/error-codes.ts';
import { BrokerError, ERRORS, errorNameOf, type ErrorName } from '../../../../src/model/errors.ts';

describe.each([
  { of: 'a produced batch', toKafkaError: partitionError },
  { of: 'an offset commit', toKafkaError: (error: BrokerError) => groupError(error) },
  { of: 'a metadata change', toKafkaError: adminError },
])('the Kafka error code for $of', ({ toKafkaError }) => {
  const ambiguousErrors = (Object.keys(ERRORS) as ErrorName[]).filter(
    (name) => ERRORS[name].written === 'maybe',
  );

  it.each(ambiguousErrors)(
    "indicates that the write might have succeeded if the broker's internal error is %s",
    (name) => {
      const { errorCode } = toKafkaError(new BrokerError(name));
      expect(ERRORS[errorNameOf(errorCode)].written).toBe('maybe');
    },
  );
});
