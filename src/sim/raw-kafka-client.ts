/**
 * A minimal client that speaks any version of Kafka's protocol over one connection, with responses
 * in request order.
 */
import { invariant } from '../base/invariant.ts';
import type { Connection } from '../platform/network.ts';
import { decodeResponse, encodeRequest } from '../protocol/kafka/frames.ts';
import type { ApiName, RequestDraft, ResponseBody } from '../protocol/kafka/api-registry.ts';

/** The size prefix of a frame, which the network layer adds. */
const SIZE_BYTES = 4;

interface Waiting {
  readonly resolve: (frame: Uint8Array) => void;
  readonly reject: (error: Error) => void;
}

export class RawKafkaClient implements AsyncDisposable {
  private readonly connection: Connection;
  private readonly clientId: string;
  private readonly waiting: Waiting[] = [];
  private lastId = 0;
  private closedBecause: string | undefined;

  constructor(connection: Connection, clientId = 'raw') {
    this.connection = connection;
    this.clientId = clientId;
    connection.handle({
      frame: (frame) => this.waiting.shift()?.resolve(frame),
      closed: (reason) => {
        this.closedBecause = reason;
        for (const one of this.waiting.splice(0)) one.reject(new Error(reason));
      },
    });
  }

  get isClosed(): boolean {
    return this.closedBecause !== undefined;
  }

  /** Rejects if the connection ends before the response arrives. */
  async ask<Name extends ApiName>(
    name: Name,
    version: number,
    draft: RequestDraft<Name>,
  ): Promise<ResponseBody<Name>> {
    if (this.closedBecause !== undefined) throw new Error(this.closedBecause);
    this.lastId += 1;
    const call = { name, version, correlationId: this.lastId, clientId: this.clientId };
    const [first, ...others] = encodeRequest(call, draft);
    const answer = new Promise<Uint8Array>((resolve, reject) => {
      this.waiting.push({ resolve, reject });
    });
    this.connection.send([first!.subarray(SIZE_BYTES), ...others]);
    const { correlationId, body } = decodeResponse(name, version, await answer);
    invariant(correlationId === call.correlationId, 'answers come in the order of the requests');
    return body;
  }

  close(): void {
    this.connection.close('done');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}
