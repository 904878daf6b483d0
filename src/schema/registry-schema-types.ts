/**
 * The parts of registry schemas that are needed to display values, as returned by `/v1/schemas/ID`.
 * Decoding happens in the console and the CLI, so that a malicious record costs their time and not
 * the broker's.
 */

/**
 * An Avro, Protobuf or JSON schema from the schema registry. For JSON, only the type is kept,
 * because JSON records can be displayed without their schema.
 */
export type Schema = AvroSchema | ProtobufSchema | { readonly type: 'JSON' };

export interface AvroSchema {
  readonly type: 'AVRO';
  /** The last schema describes the value. The ones before it are the schemas that it references. */
  readonly schemas: readonly AvroType[];
}

export type AvroType = string | readonly AvroType[] | AvroComplex;

export interface AvroComplex {
  readonly type: AvroType;
  readonly name?: string;
  readonly namespace?: string;
  readonly fields?: readonly { readonly name: string; readonly type: AvroType }[];
  readonly items?: AvroType;
  readonly values?: AvroType;
  readonly symbols?: readonly string[];
  readonly size?: number;
  readonly logicalType?: string;
  readonly scale?: number;
}

export interface ProtobufSchema {
  readonly type: 'PROTOBUF';
  /**
   * The message types in the order of the `.proto` file, because a serialized value identifies its
   * message type by index.
   */
  readonly messages: readonly MessageNode[];
  readonly fields: Readonly<Record<string, MessageFields>>;
  /** Maps each enum's numbers to their names. */
  readonly enums: Readonly<Record<string, Readonly<Record<number, string>>>>;
}

export interface MessageNode {
  readonly name: string;
  readonly messages: readonly MessageNode[];
  /**
   * True if this message type has Protobuf's `map_entry` option, which means that it represents one
   * key-value pair of a map field. The decoder skips such types when it looks up a record's message
   * type by index.
   */
  readonly isMapEntry?: boolean;
}

/** The fields of a protobuf message, keyed by field number. */
export type MessageFields = Readonly<Record<number, ProtobufField>>;

export interface ProtobufField {
  readonly name: string;
  /** A scalar type, or the full name of a message or an enum. */
  readonly type: string;
  readonly isRepeated?: boolean;
  /** Set for a map field, in which case `type` is the value type. */
  readonly keyType?: string;
  /** The field does not track presence: when it is absent, it has the default value of its type. */
  readonly isImplicit?: boolean;
  /** The name of the oneof that the field belongs to. */
  readonly oneof?: string;
  /**
   * True if no schema file defines the field's type, which could be a message or an enum. `type` is
   * then `bytes`.
   */
  readonly isUnresolved?: boolean;
}

/** Identifies a schema in the registry. */
export interface SchemaQuery {
  /** The schema id: a number, or a lowercase GUID. */
  readonly id: number | string;
  /**
   * The registry subject, `TOPIC-key` or `TOPIC-value`. Schema ids are unique only within a context
   * (a namespace of the registry), and the subject selects the context.
   */
  readonly subject?: string;
}
