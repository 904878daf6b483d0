/**
 * A table with decoded values. An invalid record is stored as its error, which is thrown whenever
 * its value is read. Failing the whole table instead would make it impossible to load until
 * compaction had removed that record, even after a valid one had replaced it.
 */
import type { ClientContext } from '../client-context.ts';
import { retry } from '../retry.ts';
import { TopicTable } from '../topic-reader/topic-table.ts';
import type { BytesLike } from '../types/bytes.ts';
import type { TableChange, TableOptions } from '../types/topic-reader.ts';
import { FlotillaInvalidRecord } from './errors.ts';
import type { ValueFormat } from './value-format.ts';

export class TypedTable<Value> extends TopicTable<Value> {
  constructor(context: ClientContext, format: ValueFormat<unknown>, options: TableOptions) {
    super(context, format.topic, options, async (partition, message, signal) => {
      const decode = async () => format.decode(partition, message);
      try {
        return (await retry(context.platform, context.retry, decode, signal)).value as Value;
      } catch (error) {
        if (error instanceof FlotillaInvalidRecord) return error as Value;
        throw error;
      }
    });
  }

  override get(key: BytesLike): Value | undefined {
    return valid(super.get(key));
  }

  override has(key: BytesLike): boolean {
    return super.get(key) !== undefined;
  }

  override *entries(): Generator<[string, Value], undefined, undefined> {
    for (const [key, value] of super.entries()) yield [key, valid(value)];
  }

  override changes(): AsyncIterableIterator<TableChange<Value>> {
    const changes = super.changes();
    const checked: AsyncIterableIterator<TableChange<Value>> = {
      next: async () => {
        const step = await changes.next();
        if (step.done || !(step.value.value instanceof FlotillaInvalidRecord)) return step;
        await changes.return!();
        throw step.value.value;
      },
      return: () => changes.return!(),
      [Symbol.asyncIterator]: () => checked,
    };
    return checked;
  }
}

function valid<Value>(value: Value): Value {
  if (value instanceof FlotillaInvalidRecord) throw value;
  return value;
}
