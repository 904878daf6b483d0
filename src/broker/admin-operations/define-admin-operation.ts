/**
 * Defines admin operations. Each operation is one object in its own file, and
 * ../admin-operation-registry.ts lists them all. To run an operation, pass it to `BrokerApi.ask`
 * with a request. If the call goes over a socket, the request and the response are encoded as
 * cluster.proto messages.
 */
import { invariant } from '../../base/invariant.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Access, Operation as Right, Resource } from '../access-control/authorizer-types.ts';
import type { AuditDetails, AuditEvent } from '../access-control/audit.ts';
import type { AdminOperation } from '../../api/admin-operation-interface.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import type { WireAnswer, WireForm, WireRequest } from './codecs.ts';
import type { PartialForm } from '../../cluster/broker-query.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export interface Definition<Request, Answer> {
  readonly name: string;
  /** The permission that the client needs, as in Kafka. */
  readonly needs: Right;
  /** The resource on which the permission is needed. The default is the cluster. */
  subjectOf?(request: NoInfer<Request>): Resource;
  readonly request: PartialForm<WireRequest, Request>;
  readonly answer: WireForm<WireAnswer, Answer>;
  /** Replaces `ENTRIES_MAX` as the limit on the lists of a request that arrives over a socket. */
  readonly entriesMax?: number;
  /**
   * An access token may limit the caller to certain record keys. Operations on individual records,
   * such as scheduled records, use this function to add that limit to the request.
   */
  restrict?(request: NoInfer<Request>, access: Access): NoInfer<Request>;
  /** Returns the changes for the audit log. Undefined for read-only operations. */
  changesIn?(request: NoInfer<Request>, response: NoInfer<Answer>): readonly AuditedChange[];
  /** Runs on the broker that received the request, after authorization. */
  execute(broker: OperationContext, request: NoInfer<Request>): Promise<NoInfer<Answer>>;
  /** The query that this operation sends to the other brokers, if it needs one. */
  readonly question?: AdminQuery;
}

export type AuditedChange = readonly [event: AuditEvent, details: AuditDetails];

export interface Operation<Request = unknown, Answer = unknown>
  extends Definition<Request, Answer>, AdminOperation<Request, Answer> {}

/**
 * Returns the full definition, including `execute`, of an operation that was passed to
 * `BrokerApi.ask`. Every operation object is created by the `operation` function, so the object
 * itself is the definition and only its type has to be narrowed.
 */
export function definitionOf<Request, Answer>(
  admin: AdminOperation<Request, Answer>,
): Operation<Request, Answer> {
  invariant('execute' in admin, 'an admin operation has a definition');
  return admin as Operation<Request, Answer>;
}

export function operation<Request, Answer>(
  definition: Definition<Request, Answer>,
): Operation<Request, Answer> {
  const { request: requestForm, answer: responseForm } = definition;
  return {
    ...definition,
    askOver: async (administer, request) => {
      const requested = ClusterRequest.encode(requestForm.toWire(request)).finish();
      const bytes = await administer(requested);
      return responseForm.fromWire(guarded('an answer', () => ClusterResponse.decode(bytes)));
    },
  };
}
