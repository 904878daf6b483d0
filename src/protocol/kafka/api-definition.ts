/** One API of the Kafka protocol: its key, its versions, and its request and response schemas. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { invariant } from '../../base/invariant.ts';
import { compileStruct, type Struct } from './compile.ts';
import type { Codec } from './scalar-codecs.ts';
import type { DraftOf, Fields, ValueOf } from './message-schema-dsl.ts';
import { isWithin, parseVersions, type VersionRange, type Versions } from './api-version-range.ts';
import type { WireReader } from './wire-reader.ts';
import type { WireWriter } from './wire-writer.ts';

export interface Api<
  Name extends string = string,
  Request extends Fields = Fields,
  Response extends Fields = Fields,
> {
  readonly key: number;
  readonly name: Name;
  /** The versions that can be encoded and decoded. */
  readonly versions: VersionRange;
  /** The versions that a broker advertises in ApiVersions. */
  readonly announced: VersionRange;
  readonly flexibleFrom: number;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
}

/** A decoded request, with all fields present. */
export type RequestOf<A> = A extends Api<string, infer F> ? ValueOf<F> : never;
export type ResponseOf<A> = A extends Api<string, Fields, infer F> ? ValueOf<F> : never;
/** A request to be encoded. Unlike a decoded request, it may omit optional fields. */
export type RequestDraftOf<A> = A extends Api<string, infer F> ? DraftOf<F> : never;
export type ResponseDraftOf<A> = A extends Api<string, Fields, infer F> ? DraftOf<F> : never;

interface Definition<Name extends string, Request extends Fields, Response extends Fields> {
  readonly key: number;
  readonly name: Name;
  readonly versions: Versions;
  /** The versions to advertise, if they differ from `versions`. */
  readonly announced?: Versions;
  /**
   * The first version with compact lengths and tagged fields. Omitted if the API has no flexible
   * version.
   */
  readonly flexibleFrom?: number;
  readonly request: Request;
  readonly response: Response;
}

export function defineApi<
  const Name extends string,
  const Request extends Fields,
  const Response extends Fields,
>(definition: Definition<Name, Request, Response>): Api<Name, Request, Response> {
  const { key, name, flexibleFrom = Infinity } = definition;
  const versions = parseVersions(definition.versions);
  return {
    key,
    name,
    versions,
    announced: parseVersions(definition.announced ?? definition.versions),
    flexibleFrom,
    request: new Message(definition.request, versions, flexibleFrom),
    response: new Message(definition.response, versions, flexibleFrom),
  };
}

/** The request or the response of an API. The codec for a version is compiled on first use. */
export class Message<F extends Fields> {
  readonly fields: F;

  private readonly versions: VersionRange;
  private readonly flexibleFrom: number;
  private readonly codecs = new Map<number, Codec<Struct>>();

  constructor(fields: F, versions: VersionRange, flexibleFrom: number) {
    this.fields = fields;
    this.versions = versions;
    this.flexibleFrom = flexibleFrom;
  }

  /** Reads the whole input. Throws MalformedBytes, including when there are trailing bytes. */
  read(reader: WireReader, version: number): ValueOf<F> {
    const value = this.readFirst(reader, version);
    if (reader.remaining > 0) {
      throw new MalformedBytes(`${reader.remaining} bytes follow the end of the message`);
    }
    return value;
  }

  /** Reads one message and ignores any trailing bytes. Throws MalformedBytes. */
  readFirst(reader: WireReader, version: number): ValueOf<F> {
    return this.codec(version).read(reader) as ValueOf<F>;
  }

  /**
   * Encodes a message. Fields that this version does not have are omitted, even if `draft` sets
   * them.
   */
  write(writer: WireWriter, version: number, draft: DraftOf<F>): void {
    this.codec(version).write(writer, draft);
  }

  private codec(version: number): Codec<Struct> {
    const compiled = this.codecs.get(version);
    if (compiled !== undefined) return compiled;
    invariant(isWithin(this.versions, version), 'only a version that is there is read or written');
    const codec = compileStruct(this.fields, version, version >= this.flexibleFrom);
    this.codecs.set(version, codec);
    return codec;
  }
}
