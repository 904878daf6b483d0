/** What a load needs from a client library. */
import type { Library, NodeLoad } from './plan.ts';

export const SINGLE_SENDS = 256;
export const BATCH_RECORDS = 500;

export interface Job {
  /** Only NATS needs `create` and `delete`. The Java client manages the other systems' topics. */
  readonly command: NodeLoad | 'lone' | 'fleet' | 'fill' | 'create' | 'delete';
  /** Only Flotilla has these: 100 characters, an object as JSON, or the same through a typed topic. */
  readonly value?: 'string' | 'json' | 'typed' | undefined;
  readonly library: Library;
  /** The file from which the library is resolved. */
  readonly from: string;
  readonly servers: string[];
  readonly topic: string;
  readonly measureMs: number;
}

export interface Message {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface Closable {
  close(): Promise<unknown>;
}

export interface Sender extends Closable {
  /** Resolves when the records are replicated. */
  send(messages: Message[]): Promise<unknown>;
}

export interface Driver {
  producer(): Promise<Sender>;
  /** Reads the topic from its start in a new group, and commits. In a `fleet`, members share it. */
  consumer(group: string, handle: (value: Uint8Array) => void): Promise<Closable>;
}
