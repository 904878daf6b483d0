/** Collects values for the next message to another thread (message-format.ts). */
import { BrokerError } from '../../model/errors.ts';
import * as tag from './message-format.ts';

const FIRST_BYTES = 64 * 1024;
/** Names of fields, kinds, topics and ids come again and again. */
const TEXTS_MAX = 8192;
const KEPT_LENGTH_MAX = 256;
/** A tag and the longest number. */
const VALUE_BYTES_MAX = 9;

class Chunks {
  readonly chunks: readonly Uint8Array[];

  constructor(chunks: readonly Uint8Array[]) {
    this.chunks = chunks;
  }
}

/** Only for a message: the other thread gets one array, and no copy is made for that. */
export function joined(chunks: readonly Uint8Array[]): Uint8Array {
  return new Chunks(chunks) as unknown as Uint8Array;
}

export class MessageWriter {
  private view = new DataView(new ArrayBuffer(FIRST_BYTES));
  /** The length of the view, which is slow to ask for it. */
  private room = FIRST_BYTES;
  private at = tag.HEADER_BYTES;
  private arrays: Uint8Array[] = [];
  private arrayBytes = 0;
  private readonly texts = new Map<string, number>();

  get bytes(): number {
    return this.at + this.arrayBytes;
  }

  get isEmpty(): boolean {
    return this.at === tag.HEADER_BYTES;
  }

  /** Takes plain data and errors; for anything else it throws and adds nothing. Byte arrays must not change until `finish`. */
  add(value: unknown): void {
    const { at, arrayBytes } = this;
    const { length } = this.arrays;
    try {
      this.value(value);
    } catch (error) {
      [this.at, this.arrayBytes, this.arrays.length] = [at, arrayBytes, length];
      // The reader will not hear of the latest texts.
      this.texts.clear();
      throw error;
    }
  }

  /** The message has a buffer of its own. */
  finish(): Uint8Array {
    const message = new Uint8Array(this.bytes);
    let { at } = this;
    this.view.setUint32(0, at, true);
    message.set(new Uint8Array(this.view.buffer, 0, at));
    for (const array of this.arrays) {
      message.set(array, at);
      at += array.length;
    }
    this.at = tag.HEADER_BYTES;
    this.arrays = [];
    this.arrayBytes = 0;
    if (this.room > FIRST_BYTES) this.writeTo(new ArrayBuffer(FIRST_BYTES));
    return message;
  }

  private value(value: unknown): void {
    if (this.at + VALUE_BYTES_MAX > this.room) this.grow(VALUE_BYTES_MAX);
    if (typeof value === 'string') this.text(value);
    else if (typeof value === 'number') this.number(value);
    else if (value === undefined) this.view.setUint8(this.at++, tag.UNDEFINED);
    else if (value === null) this.view.setUint8(this.at++, tag.NULL);
    else if (typeof value === 'object') this.object(value);
    else if (typeof value === 'boolean')
      this.view.setUint8(this.at++, value ? tag.TRUE : tag.FALSE);
    else throw new TypeError(`a ${typeof value} cannot go to another thread`);
  }

  private number(value: number): void {
    if ((value | 0) === value) return this.tagged(tag.INT32, value);
    this.view.setUint8(this.at, tag.FLOAT64);
    this.view.setFloat64(this.at + 1, value, true);
    this.at += 9;
  }

  private tagged(kind: number, value: number): void {
    this.view.setUint8(this.at, kind);
    this.view.setInt32(this.at + 1, value, true);
    this.at += 5;
  }

  private text(text: string): void {
    const isKept = text.length <= KEPT_LENGTH_MAX;
    const known = isKept ? this.texts.get(text) : undefined;
    if (known !== undefined) return this.tagged(tag.KNOWN_TEXT, known);
    this.grow(VALUE_BYTES_MAX + 2 * text.length);
    this.tagged(isKept ? tag.NEW_TEXT : tag.LONG_TEXT, text.length);
    const { view, texts } = this;
    for (let at = 0; at < text.length; at += 1, this.at += 2) {
      view.setUint16(this.at, text.charCodeAt(at), true);
    }
    if (!isKept) return;
    if (texts.size === TEXTS_MAX) texts.clear();
    view.setInt32(this.at, texts.size, true);
    this.at += 4;
    texts.set(text, texts.size);
  }

  private object(value: object): void {
    if (Array.isArray(value)) {
      this.tagged(tag.ARRAY, value.length);
      for (let at = 0; at < value.length; at += 1) this.value(value[at]);
    } else if (value instanceof Uint8Array) {
      this.tagged(tag.BYTES, value.length);
      this.arrays.push(value);
      this.arrayBytes += value.length;
    } else if ((Object.getPrototypeOf(value) ?? Object.prototype) === Object.prototype)
      this.fields(value);
    else this.instance(value);
  }

  private fields(value: object): void {
    const countAt = this.at + 1;
    let count = 0;
    this.tagged(tag.OBJECT, 0);
    for (const name in value) {
      this.value(name);
      this.value((value as Record<string, unknown>)[name]);
      count += 1;
    }
    this.view.setInt32(countAt, count, true);
  }

  private chunks({ chunks }: Chunks): void {
    const before = this.arrayBytes;
    for (const chunk of chunks) {
      this.arrays.push(chunk);
      this.arrayBytes += chunk.length;
    }
    this.tagged(tag.BYTES, this.arrayBytes - before);
  }

  private instance(value: object): void {
    if (value instanceof Chunks) return this.chunks(value);
    if (value instanceof Error) {
      this.view.setUint8(this.at++, tag.ERROR);
      return this.value(fieldsOf(value));
    }
    if (!(value instanceof Map || value instanceof Set)) {
      throw new TypeError(`a ${value.constructor?.name} cannot go to another thread`);
    }
    this.view.setUint8(this.at++, value instanceof Map ? tag.MAP : tag.SET);
    this.value([...value]);
  }

  private grow(bytes: number): void {
    if (this.at + bytes <= this.room) return;
    const larger = new Uint8Array(2 * (this.at + bytes));
    larger.set(new Uint8Array(this.view.buffer, 0, this.at));
    this.writeTo(larger.buffer);
  }

  private writeTo(buffer: ArrayBuffer): void {
    this.view = new DataView(buffer);
    this.room = buffer.byteLength;
  }
}

/** Refusals are many, and nobody reads their stack. */
function fieldsOf(error: Error): object {
  const { name, message } = error;
  const own = Object.entries(error).filter(([, value]) => typeof value !== 'function');
  const stack = error instanceof BrokerError ? {} : { stack: error.stack };
  return { ...Object.fromEntries(own), name, message, ...stack };
}
