import type { Api } from '../../protocol/kafka/api-definition.ts';
import { EncodedList, type Struct } from '../../protocol/kafka/compile.ts';
import { encodeResponse, type KafkaRequest } from '../../protocol/kafka/frames.ts';
import {
  API_NAMES,
  APIS,
  type ApiName,
  type ResponseDraft,
} from '../../protocol/kafka/api-registry.ts';
import { Disconnect, type CallContext, type Handler } from './handler-types.ts';
import * as handlers from './api-handler-registry.ts';
import { kafkaError } from './error-codes.ts';
import { refusalResponse } from './refusal-response.ts';
import { isLongRequest, planRequest, type RequestPlan } from './request-lists.ts';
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
  const mapError = (code: number, field: string): number => allowedCode(request, code, field);
  // Decoding, planning, handling and encoding a long request each get a turn of their own.
  const isLong = isLongRequest(request);
  if (isLong) await at.nextTurn();
  const plan = planRequest(request);
  if (isLong) await at.nextTurn();
  let draft: ResponseDraft<ApiName> | undefined;
  if (plan.kind === 'whole') draft = await handler(plan.request, at);
  else if (plan.kind === 'sliced') draft = await inSlices(plan, handler, at, mapError);
  else draft = await refusal(plan, at);
  if (isLong || plan.kind === 'refused') await at.nextTurn();
  if (draft === undefined) {
    throttle(0);
    return undefined;
  }
  const response = encodeResponse(request, draft, mapError);
  const throttleTimeMs = throttle(response.reduce((bytes, chunk) => bytes + chunk.length, 0));
  if (throttleTimeMs === 0) return response;
  return encodeResponse(request, { ...draft, throttleTimeMs }, mapError);
}

async function inSlices(
  { request, slices, results }: Extract<RequestPlan, { kind: 'sliced' }>,
  handler: Handler<ApiName>,
  at: CallContext,
  mapError: (code: number, field: string) => number,
): Promise<ResponseDraft<ApiName>> {
  const { response, flexibleFrom }: Api = APIS[request.name];
  const { version } = request;
  const list = new EncodedList(response.fields[results]!, version, version >= flexibleFrom);
  list.writer.mapError = mapError;
  let draft: Struct | undefined;
  for (const slice of slices) {
    if (at.gone.aborted) throw new Disconnect('the client has left');
    const part = (await handler(slice, at)) as Struct;
    list.append(part[results] as readonly unknown[]);
    if (!draft?.errorCode) draft = part;
    await at.nextTurn();
  }
  return { ...draft, [results]: list };
}

async function refusal(
  { request, error }: Extract<RequestPlan, { kind: 'refused' }>,
  at: CallContext,
): Promise<ResponseDraft<ApiName>> {
  at.refused(error);
  if (request.name === 'Produce' && request.body.acks === 0) throw new Disconnect(error.message);
  await at.nextTurn();
  const { response }: Api = APIS[request.name];
  return refusalResponse(response.fields, request.body, kafkaError(error));
}
