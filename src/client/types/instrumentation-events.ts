/** An instrumentation event, as it is passed to the application's event listeners. */
export interface InstrumentationEvent<Payload> {
  id: string;
  type: string;
  timestamp: number;
  payload: Payload;
}

export type RemoveInstrumentationEventListener<_Type> = () => void;

export type ConnectEvent = InstrumentationEvent<null>;
export type DisconnectEvent = InstrumentationEvent<null>;

interface RequestFacts {
  /** The key of the corresponding Kafka API, or -1 if Kafka has none. */
  apiKey: number;
  apiName: string;
  apiVersion: number;
  broker: string;
  clientId: string;
  /** A counter of this client's requests, not the id used on the wire. */
  correlationId: number;
  createdAt: number;
  pendingDuration: number;
  sentAt: number;
}

export type RequestEvent = InstrumentationEvent<RequestFacts & { duration: number; size: number }>;
export type RequestTimeoutEvent = InstrumentationEvent<RequestFacts>;
export type RequestQueueSizeEvent = InstrumentationEvent<{
  broker: string;
  clientId: string;
  queueSize: number;
}>;

/**
 * The events that producers, consumers and admin clients have in common. The names are the same as
 * in kafkajs.
 */
export interface ClientEventsOf<Namespace extends string> {
  CONNECT: `${Namespace}.connect`;
  DISCONNECT: `${Namespace}.disconnect`;
  REQUEST: `${Namespace}.network.request`;
  REQUEST_TIMEOUT: `${Namespace}.network.request_timeout`;
  REQUEST_QUEUE_SIZE: `${Namespace}.network.request_queue_size`;
}

/**
 * Maps each event type to its payload, for the events that producers, consumers and admins share.
 */
export type ClientPayloadsOf<Namespace extends string> = {
  [Type in `${Namespace}.connect` | `${Namespace}.disconnect`]: null;
} & {
  [Type in `${Namespace}.network.request`]: RequestEvent['payload'];
} & {
  [Type in `${Namespace}.network.request_timeout`]: RequestTimeoutEvent['payload'];
} & {
  [Type in `${Namespace}.network.request_queue_size`]: RequestQueueSizeEvent['payload'];
};

/** Flotilla extension: the keys of a partition that have failed or fallen behind. */
export interface PartitionWaitingKeys {
  readonly topic: string;
  readonly partition: number;
  /** A record without a key counts as a key of its own. */
  readonly keys: number;
  /** The timestamp of their oldest unfinished record. */
  readonly sinceMs: number;
  /** How many offsets that record is behind the other keys. */
  readonly offsetsBehind: number;
}

/** Flotilla extension: the state of a client's connection to the brokers. */
export type ClientStatus =
  | {
      readonly kind: 'connected';
      readonly broker: string;
      /** Set while keys wait in a consumer with `concurrency`. */
      readonly waitingKeys?: readonly PartitionWaitingKeys[];
    }
  | { readonly kind: 'disconnected'; readonly reason: string }
  | { readonly kind: 'reconnecting'; readonly attempt: number }
  /** The broker is about to stop. The client moves to another one automatically. */
  | { readonly kind: 'draining'; readonly broker: string; readonly withinMs: number }
  /** The client has been closed. No other status follows. */
  | { readonly kind: 'closed' };
