/**
 * What an administrator can ask of a cluster. Each operation is one object in a file of its own, and ../operations.ts lists
 * them all. `BrokerApi.ask` takes the object and a request: in the process of the broker as they are, and over a socket as
 * parts of cluster.proto.
 */
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Access, Operation as Right, Resource } from '../guard/access.ts';
import type { AuditDetails, AuditEvent } from '../guard/audit.ts';
import type { AnsweringBroker, BrokerQuestion } from './answering-broker.ts';
import type { PartialForm, WireAnswer, WireForm, WireRequest } from './wire-form.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Definition<Request, Answer> {
  readonly name: string;
  /** What a client must be allowed to do, as in Kafka. */
  readonly needs: Right;
  /** To what. Undefined: to the cluster. */
  subjectOf?(request: NoInfer<Request>): Resource;
  readonly request: PartialForm<WireRequest, Request>;
  readonly answer: WireForm<WireAnswer, Answer>;
  /** Adds the limits of the caller's token to the request, for operations on single records. */
  restrict?(request: NoInfer<Request>, access: Access): NoInfer<Request>;
  /** What was changed, for the audit. Undefined: nothing ever is. */
  changesIn?(request: NoInfer<Request>, answer: NoInfer<Answer>): readonly AuditedChange[];
  /** On the broker that was asked, once it is clear that the client may ask. */
  execute(broker: AnsweringBroker, request: NoInfer<Request>): Promise<NoInfer<Answer>>;
  /** What that one asks the other brokers. */
  readonly question?: BrokerQuestion;
}

export type AuditedChange = readonly [event: AuditEvent, details: AuditDetails];

export interface Operation<Request = unknown, Answer = unknown> extends Definition<
  Request,
  Answer
> {
  /** For a client: `administer` carries bytes to a broker and back. */
  askOver(administer: Administer, request: Request): Promise<Answer>;
}

/** Takes a ClusterRequest, and gives a ClusterResponse. */
export type Administer = (request: Uint8Array) => Promise<Uint8Array>;

export function operation<Request, Answer>(
  definition: Definition<Request, Answer>,
): Operation<Request, Answer> {
  const { request: requestForm, answer: answerForm } = definition;
  return {
    ...definition,
    askOver: async (administer, request) => {
      const asked = ClusterRequest.encode(requestForm.toWire(request)).finish();
      const bytes = await administer(asked);
      return answerForm.fromWire(guarded('an answer', () => ClusterResponse.decode(bytes)));
    },
  };
}
