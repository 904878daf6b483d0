/** The operations of src/gateway/http/topics/. */
import { asJson, BODY_ERRORS, BYTES, COUNT, errorResponse, errors } from './parts.ts';
import { header, PARTITION, query, STRING } from './parts.ts';
import type { ErrorStatus, Operation, Paths, Response } from './parts.ts';
import { ref, type Schema, type TypeSchemas } from './type-schemas.ts';

const PATH = '/v1/topics/{topic}/records';
const TEXT_OR_NULL = { type: ['string', 'null'] };

const inBase64 = (field: string): Schema => ({
  ...STRING,
  contentEncoding: 'base64',
  description: `Replaces \`${field}\` for bytes that are not UTF-8.`,
});

/** OpenAPI 3.1 has no keyword for the schema of a line. The extension stands for `itemSchema` of 3.2. */
const linesOf = (name: string) => ({
  schema: { ...STRING, description: `One \`${name}\` on each line.` },
  'x-item-schema': ref(name),
});

export const RECORD_SCHEMAS = {
  NewRecord: {
    description: 'A record to write. It needs either `value` or `valueBase64`.',
    type: 'object',
    properties: {
      key: TEXT_OR_NULL,
      keyBase64: inBase64('key'),
      value: {
        description: 'An object or an array is stored as it is written.',
        anyOf: [STRING, { type: 'object' }, { type: 'array', items: {} }, { type: 'null' }],
      },
      valueBase64: inBase64('value'),
      headers: {
        anyOf: [
          { type: 'array', items: ref('RecordHeader') },
          { type: 'object', additionalProperties: TEXT_OR_NULL },
        ],
      },
      partition: PARTITION,
      timestampMs: { ...COUNT, minimum: -1 },
    },
  },
  ConsumedRecord: {
    type: 'object',
    required: ['topic', 'partition', 'offset', 'timestampMs', 'headers'],
    properties: {
      topic: STRING,
      partition: PARTITION,
      offset: COUNT,
      timestampMs: { type: 'integer', format: 'int64' },
      key: TEXT_OR_NULL,
      keyBase64: inBase64('key'),
      value: TEXT_OR_NULL,
      valueBase64: inBase64('value'),
      headers: { type: 'array', items: ref('RecordHeader') },
    },
  },
  RecordHeader: {
    type: 'object',
    required: ['key'],
    properties: { key: STRING, value: TEXT_OR_NULL, valueBase64: inBase64('value') },
  },
  RecordLine: {
    description: 'If the read fails after the response has started, the last line is the error.',
    anyOf: [ref('ConsumedRecord'), ref('ErrorResponse')],
  },
  ProduceErrorResponse: {
    description:
      'If the request failed before any partition was tried, it has only `error.name` and `error.message`, and nothing was written.',
    type: 'object',
    required: ['error'],
    properties: {
      error: ref('ProduceErrorDetail'),
      topic: STRING,
      offsets: { type: 'array', items: ref('RecordOffset') },
    },
  },
  ProduceErrorDetail: {
    type: 'object',
    required: ['name', 'message'],
    properties: {
      name: STRING,
      message: STRING,
      written: {
        ...STRING,
        enum: ['no', 'maybe'],
        description: 'Whether the records whose offset is null were written.',
      },
    },
  },
};

const CONSUME: Operation = {
  operationId: 'consume',
  tags: ['records'],
  summary: 'Read the records of a topic',
  description:
    'Without `until=now`, the response never ends, so a client that waits for the whole body must set it. The response has JSON lines, or Server-Sent Events if `Accept` has `text/event-stream`.',
  parameters: [
    query(
      'since',
      '`beginning` (the default), `now`, a duration such as `24h`, a time such as `2026-01-31T08:00:00Z`, seconds or milliseconds since 1970, or the next offset of each partition, such as `0:17,1:4`.',
      { ...STRING, examples: ['beginning', '24h', '0:1'] },
    ),
    query('gapPolicy', '`continue` skips deleted records, which otherwise are `OFFSET_OUT_OF_RANGE`.', {
      ...STRING,
      enum: ['continue', 'fail'],
    }),
    query('until', 'Ends the response after every acknowledged record.', { ...STRING, enum: ['now'] }),
    query('key', 'Only records with this key. It cannot be combined with `keyPrefix`.'),
    query('keyPrefix', 'Only records whose key starts with this prefix.'),
    query('keyBase64', 'Instead of `key`, for a key that is not UTF-8.'),
    query('partition', 'Only this partition.', PARTITION),
    header('Last-Event-ID', 'Resumes after this event, and takes precedence over `since`.', {
      ...STRING,
      pattern: '^[0-9]{1,9}:[0-9]{1,15}(,[0-9]{1,9}:[0-9]{1,15})*$',
    }),
  ],
  responses: {
    200: {
      description:
        'The records, in order within each partition. In Server-Sent Events, the data of an unnamed event is a `ConsumedRecord`, and the other events are `start`, `position`, `error` and `end`.',
      content: {
        'application/x-ndjson': linesOf('RecordLine'),
        'text/event-stream': {},
      },
    },
    204: { description: 'With `until=now`, there are no records after `Last-Event-ID`.' },
    ...errors(401, 404, 429, 504, 505),
  },
};

/** A partition can fail with any of these, while the others succeed. */
const PARTIAL_STATUSES: readonly ErrorStatus[] = [400, 403, 404, 413, 503, 504];

function partialFailure(status: ErrorStatus): Response {
  return {
    ...errorResponse(status),
    ...(status === 504 && { description: 'The records may or may not have been written.' }),
    content: asJson(ref('ProduceErrorResponse')),
  };
}

export function recordPaths(types: TypeSchemas): Paths {
  const post: Operation = {
    operationId: 'produce',
    tags: ['records'],
    summary: 'Write records to a topic',
    description:
      'With the content type `application/x-ndjson`, `application/ndjson` or `application/jsonl`, each line is a record. With any other, the body is the value of one record. The broker does not deduplicate requests, so a retry after status 504 or a lost connection can write records twice.',
    parameters: [
      query('key', 'The key of the record. It cannot be used with JSON lines.'),
      query('partition', 'The partition for all records. By default, the key decides.', PARTITION),
      query(
        'headers',
        'The request headers to store as record headers, such as `content-type,x-github-event`. It cannot be used with JSON lines.',
        { ...STRING, pattern: '^[a-zA-Z0-9._-]+(,[a-zA-Z0-9._-]+)*$' },
      ),
    ],
    requestBody: {
      required: true,
      content: {
        // Client generators take the type of the body from the first entry, and prefer to send JSON.
        'application/json': { schema: { description: 'The value of one record.' } },
        'application/octet-stream': { schema: BYTES },
        'application/x-ndjson': linesOf('NewRecord'),
      },
    },
    responses: {
      200: {
        description: 'The records are committed.',
        content: asJson(types.bodyOf(PATH, 'ProduceResult')),
      },
      ...errors(401, 429, ...BODY_ERRORS),
      ...Object.fromEntries(PARTIAL_STATUSES.map((status) => [status, partialFailure(status)])),
    },
  };
  return { [PATH]: { get: CONSUME, post } };
}
