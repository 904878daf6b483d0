import { encodeResponse, type KafkaRequest } from '../../protocol/kafka/frames.ts';
import { API_NAMES, type ApiName } from '../../protocol/kafka/api-registry.ts';
import { Disconnect, type CallContext, type Handler } from './handler-types.ts';
import * as handlers from './api-handler-registry.ts';
import { allowedCode } from './retriable-codes.ts';

const HANDLERS: { readonly [Name in ApiName]?: Handler<Name> } = handlers;

/** The APIs that have a handler, sorted by Kafka API key. */
export const SERVED: readonly ApiName[] = API_NAMES.filter((name) => Object.hasOwn(HANDLERS, name));

/**
 * Handles a request and returns the response frame with its size prefix, or undefined if the
 * request has no response. Throws a `Disconnect` error if the connection must be closed. `throttle`
 * receives the response size and returns how many milliseconds the client must wait.
 */
export async function handleRequest(
  request: KafkaRequest,
  at: CallContext,
  throttle: (answerBytes: number) => number,
): Promise<Uint8Array[] | undefined> {
  // The cast is needed because the compiler cannot tell that the handler's type matches the
  // request's name.
  const handler = HANDLERS[request.name] as Handler<ApiName> | undefined;
  if (handler === undefined) throw new Disconnect(`${request.name} is not supported`);
  const draft = await handler(request, at);
  if (draft === undefined) {
    throttle(0);
    return undefined;
  }
  const mapError = (code: number, field: string): number => allowedCode(request, code, field);
  const response = encodeResponse(request, draft, mapError);
  const throttleTimeMs = throttle(response.reduce((bytes, chunk) => bytes + chunk.length, 0));
  if (throttleTimeMs === 0) return response;
  return encodeResponse(request, { ...draft, throttleTimeMs }, mapError);
}
