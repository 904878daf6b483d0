/** The parts that operations share: parameters, bodies, error responses and authentication. */
import { COOKIE } from '../../../src/gateway/access/authenticate-http-request.ts';
import { NODE_ID_MAX } from '../../../src/model/ids.ts';
import { ref, type Schema } from './type-schemas.ts';

export interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly description: string;
  readonly required?: true;
  readonly schema: Schema;
}

export type Content = Readonly<Record<string, { readonly schema?: Schema }>>;

export interface Response {
  readonly $ref?: string;
  readonly description?: string;
  readonly headers?: Readonly<Record<string, { description: string; schema: Schema }>>;
  readonly content?: Content;
}

export interface Operation {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly security?: readonly Readonly<Record<string, readonly []>>[];
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly required?: true; readonly content: Content };
  readonly responses: Readonly<Record<number, Response>>;
}

/** The operations by path and method. */
export type Paths = Readonly<Record<string, Readonly<Record<string, Operation>>>>;

export const STRING = { type: 'string' };
export const BYTES = { type: 'string', format: 'binary' };
export const COUNT = { type: 'integer', format: 'int64', minimum: 0 };
export const PARTITION = { type: 'integer', format: 'int32', minimum: 0, maximum: 999_999_999 };

const parameterIn =
  (place: Parameter['in']) =>
  (name: string, description: string, schema: Schema = STRING): Parameter => ({
    name,
    in: place,
    description,
    ...(place === 'path' && { required: true }),
    schema,
  });
export const query = parameterIn('query');
export const header = parameterIn('header');
const inPath = parameterIn('path');

const PATH_PARAMETERS = [
  inPath('topic', 'The name of a topic.', {
    ...STRING,
    pattern: '^[a-zA-Z0-9._-]{1,249}$',
    examples: ['orders'],
  }),
  inPath('partition', 'The number of a partition.', { ...PARTITION, examples: [0] }),
  inPath('group', 'The id of a group.', { ...STRING, minLength: 1, examples: ['billing'] }),
  inPath('broker', 'The node id of a broker.', {
    ...PARTITION,
    maximum: NODE_ID_MAX,
    examples: [1],
  }),
  inPath('id', 'The number or the GUID of a schema.', {
    ...STRING,
    pattern: '^([0-9]{1,10}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$',
    examples: ['1'],
  }),
  inPath(
    'name',
    'The name of a stream, of at most 512 bytes. It can contain slashes, written as `/` or `%2F`. It cannot contain control characters or empty, `.` or `..` segments, and its first segment cannot be `__ds`.',
    { ...STRING, minLength: 1, maxLength: 512, examples: ['chat-17'] },
  ),
];

export function parametersIn(path: string): Parameter[] {
  return Array.from(path.matchAll(/\{(\w+)\}/g), ([, name]) => {
    const parameter = PATH_PARAMETERS.find((one) => one.name === name);
    if (parameter === undefined) throw new Error(`Add the parameter ${name} to PATH_PARAMETERS.`);
    return parameter;
  });
}

export const asJson = (schema: Schema): Content => ({ 'application/json': { schema } });

export const ERROR_SCHEMAS = {
  ErrorResponse: { type: 'object', required: ['error'], properties: { error: ref('ErrorDetail') } },
  ErrorDetail: {
    type: 'object',
    required: ['name', 'message'],
    properties: {
      name: {
        ...STRING,
        description: 'Such as `UNKNOWN_TOPIC_OR_PARTITION`. Programs should decide by this field.',
      },
      message: { ...STRING, description: 'The cause and the next step, for people.' },
    },
  },
};

const RETRY_AFTER = { 'Retry-After': { description: 'The seconds to wait.', schema: COUNT } };
const CHALLENGE = {
  'WWW-Authenticate': { description: 'The schemes that the listener accepts.', schema: STRING },
};

const ERRORS = {
  400: ['BadRequest', 'The request is not valid.'],
  401: ['Unauthorized', 'The credentials are missing, wrong or expired.', CHALLENGE],
  403: ['Forbidden', 'The user lacks a permission, or the Host or Origin header is not allowed.'],
  404: ['NotFound', 'There is no such resource.'],
  408: ['RequestTimeout', 'The request did not arrive in time.'],
  413: ['ContentTooLarge', 'The body has too many bytes or lines.'],
  415: ['UnsupportedMediaType', 'The body has a Content-Encoding.'],
  429: ['TooManyRequests', 'The client has exceeded its quota.', RETRY_AFTER],
  431: ['HeadersTooLarge', 'The URL and the headers exceed 16 KiB.'],
  501: ['NotImplemented', 'The body has a Transfer-Encoding other than chunked.'],
  503: ['Unavailable', 'The broker cannot serve the request now. Try again.', RETRY_AFTER],
  504: ['TimedOut', 'Another broker or the schema registry did not respond in time.'],
  505: ['VersionNotSupported', 'JSON lines with `until=now` need HTTP/1.1.'],
} as const;

export type ErrorStatus = keyof typeof ERRORS;

export function errorResponse(status: ErrorStatus): Response {
  const [, description, headers] = ERRORS[status];
  return { description, ...(headers && { headers }), content: asJson(ref('ErrorResponse')) };
}

export const ERROR_RESPONSES = Object.fromEntries(
  Object.entries(ERRORS).map(([status, [name]]) => [
    name,
    errorResponse(Number(status) as ErrorStatus),
  ]),
);

/** These error responses, and those that any request can get before it reaches its route. */
export function errors(...statuses: ErrorStatus[]): Record<number, Response> {
  return Object.fromEntries(
    ([400, 403, 408, 431, 503, ...statuses] as const).map((status) => [
      status,
      { $ref: `#/components/responses/${ERRORS[status][0]}` },
    ]),
  );
}

/** The errors of an operation that takes a body. */
export const BODY_ERRORS = [413, 415, 501] as const;

/** Client certificates are only in the file's description: OpenAPI Generator does not know `mutualTLS`. */
export const SECURITY_SCHEMES = {
  token: {
    type: 'http',
    scheme: 'bearer',
    bearerFormat: 'JWT',
    description: 'Accepted if `sasl.enabled.mechanisms` has OAUTHBEARER.',
  },
  password: {
    type: 'http',
    scheme: 'basic',
    description: 'Accepted if `sasl.enabled.mechanisms` has PLAIN.',
  },
  cookie: {
    type: 'apiKey',
    in: 'cookie',
    name: COOKIE,
    description: 'For web pages. `POST /v1/login` sets it.',
  },
};
