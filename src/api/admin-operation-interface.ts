/**
 * The client's view of an admin operation: its name, and how to encode its request and decode its
 * response. Authorization and execution are defined in the broker
 * (broker/admin-operations/define-admin-operation.ts).
 */
export interface AdminOperation<Request, Answer> {
  readonly name: string;
  /** Encodes the request, sends it to a broker with `administer`, and decodes the response. */
  askOver(administer: Administer, request: Request): Promise<Answer>;
}

/** Takes an encoded ClusterRequest and returns an encoded ClusterResponse. */
type Administer = (request: Uint8Array) => Promise<Uint8Array>;
