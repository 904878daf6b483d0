/**
 * An admin operation as its caller sees it: a name and a wire format. The broker defines how each
 * one is authorized and executed (broker/admin-operations/define-admin-operation.ts).
 */
export interface AdminOperation<Request, Answer> {
  readonly name: string;
  /** Encodes the request, sends it to a broker with `administer`, and decodes the response. */
  askOver(administer: Administer, request: Request): Promise<Answer>;
}

/** Takes an encoded ClusterRequest and returns an encoded ClusterResponse. */
type Administer = (request: Uint8Array) => Promise<Uint8Array>;
