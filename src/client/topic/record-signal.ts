/**
 * Gives a record the `signal` of its handler call. Applications store, compare and serialize whole
 * records, so a record stays a plain object, and the property is not enumerable.
 */
import type { HandlerCall } from '../consumer/handler-call.ts';
import type { ConsumedRecord } from './types.ts';
import type { DecodedRecord } from './value-format.ts';

/** If a constructor returns an object, a subclass adds its private fields to that object. */
const Target = function (target: object) {
  return target;
} as unknown as new (target: object) => object;

/** A private field is several times faster than a WeakMap, or than a closure for each record. */
class CallField extends Target {
  readonly #call: HandlerCall;

  constructor(record: object, call: HandlerCall) {
    super(record);
    this.#call = call;
  }

  static readonly signal: PropertyDescriptor = {
    configurable: true,
    get(this: object) {
      // A proxy of the record, as reactive frameworks create, does not have the field.
      return #call in this ? this.#call.signal : undefined;
    },
    set(this: object, value: unknown) {
      Object.defineProperty(this, 'signal', { value, writable: true, enumerable: true });
    },
  };
}

export function withSignal<Value>(
  record: DecodedRecord<Value>,
  call: HandlerCall,
): ConsumedRecord<Value> {
  Object.defineProperty(new CallField(record, call), 'signal', CallField.signal);
  return record as ConsumedRecord<Value>;
}
