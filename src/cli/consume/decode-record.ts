/** Adds the decoded key and value to a record, and reports decoding failures on stderr. */
import type { FlotillaConnection } from '../../client/connection/open-connection.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { decodeNotice } from '../../schema/decode-failure-message.ts';
import { type DecodedRecord, RecordDecoder } from '../../schema/record-decoder.ts';
import { fetchSchema } from '../../schema/fetch-schema.ts';
import type { UseBroker } from '../connect/cluster-client.ts';
import { printNotice } from '../output/stdout.ts';
import type { ConsumedRecord } from './output-formats.ts';

/**
 * Decodes a record. The result is a promise only if the record has to wait for its schema to be
 * fetched.
 */
export type DecodeRecord = (
  record: RecordView,
  partition: number,
) => ConsumedRecord | Promise<ConsumedRecord>;

/**
 * The maximum number of decoding failures to report. Binary data without a schema can fail
 * differently in every record.
 */
const NOTICES_MAX = 10;

export function decodesRecords(topic: string, use: UseBroker): DecodeRecord {
  const decoder = new RecordDecoder({
    topic,
    fetchSchema: (query) => use((broker) => fetchSchema(broker as FlotillaConnection, query)),
    monotonicMs: () => performance.now(),
  });
  const causes = new Set<string>();
  const finish = (
    record: RecordView,
    partition: number,
    { decoded, failures }: DecodedRecord,
  ): ConsumedRecord => {
    for (const failure of failures) {
      if (causes.has(failure.cause) || causes.size >= NOTICES_MAX) continue;
      causes.add(failure.cause);
      printNotice(decodeNotice({ partition, offset: record.offset }, failure));
      if (causes.size === NOTICES_MAX) {
        printNotice(
          'Further decoding failures are not reported. If the topic has no schemas, add: --raw',
        );
      }
    }
    return { ...record, decoded };
  };
  return (record, partition) => {
    const result = decoder.decode(record);
    if (result === undefined) return record;
    if (result instanceof Promise) return result.then((one) => finish(record, partition, one));
    return finish(record, partition, result);
  };
}
