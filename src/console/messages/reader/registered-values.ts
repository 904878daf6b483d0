/**
 * Decodes keys and values that have a schema into JSON, so that they are displayed and searched
 * like plain JSON records. The decoders are loaded when the first record needs them.
 */
import { decodeNotice } from '../../../schema/decode-failure-message.ts';
import { type FramedRecord, mayHaveSchema } from '../../../schema/schema-id-framing.ts';
import type { RecordDecoder, RecordDecoderOptions } from '../../../schema/record-decoder.ts';

export interface DecodeNotice {
  readonly topic: string;
  readonly cause: string;
  readonly text: string;
}

export interface SchemaAccess {
  readonly fetchSchema: RecordDecoderOptions['fetchSchema'];
  /** Called for every key or value that cannot be decoded. */
  readonly notify: (notice: DecodeNotice) => void;
}

interface PositionedRecord extends FramedRecord {
  readonly partition: number;
  readonly offset: number;
}

type WithOriginal<Item> = Item & {
  readonly sent?: Pick<FramedRecord, 'key' | 'value'>;
  readonly undecoded?: readonly ('key' | 'value')[];
};

/**
 * The limit on decoded JSON per batch. All records of a batch are in memory at once, and each may
 * be far larger as JSON.
 */
const BATCH_JSON_BYTES_MAX = 64 << 20;

export class RegisteredValues {
  private readonly access: SchemaAccess;
  /**
   * The cached decoder of the topic being viewed. One is enough, because the page shows one topic
   * at a time.
   */
  private current: { readonly topic: string; readonly decoder: RecordDecoder } | undefined;

  constructor(access: SchemaAccess) {
    this.access = access;
  }

  /**
   * Returns the records with their keys and values decoded. A decoded record keeps its original
   * bytes in `sent`, and a record that cannot be decoded names the parts in `undecoded`.
   */
  async show<Item extends PositionedRecord>(
    topic: string,
    records: readonly Item[],
  ): Promise<WithOriginal<Item>[]> {
    const shown: WithOriginal<Item>[] = [...records];
    if (!records.some((one) => mayHaveSchema(one, 'key') || mayHaveSchema(one, 'value')))
      return shown;
    const decoder = await this.decoderFor(topic);
    const { notify } = this.access;
    let jsonBytes = 0;
    for (const [at, record] of records.entries()) {
      if (jsonBytes > BATCH_JSON_BYTES_MAX) {
        const text = `The batch at offset ${record.offset} of partition ${record.partition} is only partly decoded, because its JSON is too long.`;
        notify({ topic, cause: 'batch', text });
        shown[at] = { ...record, undecoded: ['key', 'value'] };
        continue;
      }
      const { decoded = {}, failures = [] } = (await decoder.decode(record)) ?? {};
      for (const failure of failures)
        notify({ topic, cause: failure.cause, text: decodeNotice(record, failure) });
      if (failures.length > 0)
        shown[at] = { ...record, undecoded: failures.map(({ part }) => part) };
      if (decoded.key === undefined && decoded.value === undefined) continue;
      jsonBytes += (decoded.key?.length ?? 0) + (decoded.value?.length ?? 0);
      shown[at] = { ...shown[at]!, ...decoded, sent: { key: record.key, value: record.value } };
    }
    return shown;
  }

  private async decoderFor(topic: string): Promise<RecordDecoder> {
    const module = await import('../../../schema/record-decoder.ts');
    if (this.current?.topic !== topic) {
      const options = {
        topic,
        fetchSchema: this.access.fetchSchema,
        monotonicMs: () => performance.now(),
      };
      this.current = { topic, decoder: new module.RecordDecoder(options) };
    }
    return this.current.decoder;
  }
}
