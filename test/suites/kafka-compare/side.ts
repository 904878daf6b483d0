/**
 * Sends requests to one of the two brokers under comparison (Kafka or Flotilla), and records each
 * response in a normalized form.
 */
import type {
  ApiName,
  RequestDraft,
  ResponseBody,
} from '../../../src/protocol/kafka/api-registry.ts';
import { TcpNetwork } from '../../../src/transport/tcp-network.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { comparable, type Answer } from './comparable.ts';

/** The byte offset of the error code in an ApiVersions response, right after the correlation id. */
const ERROR_AT = 4;
const ANSWER_MS_MAX = 20_000;

export type Versions = ReadonlyMap<ApiName, { readonly min: number; readonly max: number }>;

export class Side {
  /**
   * The broker's responses, in request order. Each key consists of the request's API name, version
   * and title.
   */
  readonly answers = new Map<string, Answer>();
  readonly address: string;
  /**
   * Maps values that are specific to this broker, such as its port and ids, to placeholders such as
   * `<port>`. This makes the responses of the two brokers comparable.
   */
  private readonly words = new Map<string | number, string>();
  private client: KafkaClient | undefined;

  constructor(address: string) {
    this.address = address;
    this.call(Number(address.split(':')[1]), 'port');
  }

  call(own: string | number, word: string): void {
    this.words.set(own, `<${word}>`);
  }

  /**
   * Sends a request and records its response for the comparison. Returns undefined if the broker
   * closes the connection without responding.
   */
  async ask<Name extends ApiName>(
    title: string,
    api: Name,
    version: number,
    draft: RequestDraft<Name>,
  ): Promise<ResponseBody<Name> | undefined> {
    const key = `${api} ${version}, ${title}`;
    if (this.answers.has(key)) throw new Error(`the request "${key}" has already been sent`);
    const body = await this.askQuietly(api, version, draft);
    this.answers.set(key, body === undefined ? 'disconnected' : comparable(body, this.words));
    return body;
  }

  /**
   * Sends a request without recording its response for the comparison. Use this for setup requests
   * that a later request depends on.
   */
  async askQuietly<Name extends ApiName>(
    api: Name,
    version: number,
    draft: RequestDraft<Name>,
  ): Promise<ResponseBody<Name> | undefined> {
    if (this.client === undefined || this.client.isClosed) {
      this.client = await KafkaClient.connect(this.address);
    }
    const { client } = this;
    const timer = setTimeout(() => client.close(), ANSWER_MS_MAX);
    try {
      return await client.ask(api, version, draft);
    } catch (error) {
      if (!client.isClosed) throw error;
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Sends a raw request frame, given without its size prefix, on a new connection. Only the error
   * code of the response is recorded for the comparison.
   */
  async send(api: string, version: number, frame: Uint8Array): Promise<void> {
    const [host, port] = this.address.split(':');
    const connection = await new TcpNetwork().connect({ host: host!, port: Number(port) });
    const answer = await new Promise<Answer>((resolve) => {
      connection.handle({
        frame: (bytes) => resolve({ errorCode: Buffer.from(bytes).readInt16BE(ERROR_AT) }),
        closed: () => resolve('disconnected'),
      });
      connection.send([frame]);
    });
    connection.close('done');
    this.answers.set(`${api} ${version}, as a frame`, answer);
  }

  close(): void {
    this.client?.close();
  }
}
