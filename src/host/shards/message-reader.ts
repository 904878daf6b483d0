/** Reads the messages of one other thread, in their order (message-format.ts). */
import * as tag from './message-format.ts';

const NOTHING: DataView = new DataView(new ArrayBuffer(0));
/** A call takes only so many arguments. */
const UNITS_AT_ONCE = 4096;

export class MessageReader {
  private view = NOTHING;
  /** That of the view, which is slow to ask for it. */
  private buffer = NOTHING.buffer;
  private at = 0;
  private arraysAt = 0;
  private readonly texts: string[] = [];

  /** Byte arrays among the values are views of the message. */
  read(message: Uint8Array): unknown[] {
    this.buffer = message.buffer;
    this.view = new DataView(this.buffer);
    const end = this.view.getUint32(0, true);
    this.at = tag.HEADER_BYTES;
    this.arraysAt = end;
    const values: unknown[] = [];
    while (this.at < end) values.push(this.value());
    [this.view, this.buffer] = [NOTHING, NOTHING.buffer];
    return values;
  }

  private value(): unknown {
    const kind = this.view.getUint8(this.at++);
    switch (kind) {
      case tag.KNOWN_TEXT:
        return this.texts[this.int32()];
      case tag.INT32:
        return this.int32();
      case tag.OBJECT:
        return this.object();
      case tag.ARRAY:
        return this.array();
      case tag.BYTES:
        return this.bytes();
      case tag.UNDEFINED:
        return undefined;
      case tag.FALSE:
      case tag.TRUE:
        return kind === tag.TRUE;
      case tag.FLOAT64:
        this.at += 8;
        return this.view.getFloat64(this.at - 8, true);
      default:
        return this.rareValue(kind);
    }
  }

  private rareValue(kind: number): unknown {
    if (kind === tag.NULL) return null;
    if (kind === tag.MAP) return new Map(this.value() as [unknown, unknown][]);
    if (kind === tag.SET) return new Set(this.value() as unknown[]);
    if (kind === tag.ERROR) return tag.errorOf(this.value() as Error);
    const text = this.text();
    if (kind === tag.NEW_TEXT) this.texts[this.int32()] = text;
    return text;
  }

  private int32(): number {
    this.at += 4;
    return this.view.getInt32(this.at - 4, true);
  }

  private text(): string {
    let text = '';
    for (let left = this.int32(); left > 0; left -= UNITS_AT_ONCE) {
      const units: number[] = [];
      for (; units.length < Math.min(left, UNITS_AT_ONCE); this.at += 2) {
        units.push(this.view.getUint16(this.at, true));
      }
      text += String.fromCharCode(...units);
    }
    return text;
  }

  private bytes(): Uint8Array {
    const bytes = new Uint8Array(this.buffer, this.arraysAt, this.int32());
    this.arraysAt += bytes.length;
    return bytes;
  }

  private array(): unknown[] {
    const values: unknown[] = [];
    for (let left = this.int32(); left > 0; left -= 1) values.push(this.value());
    return values;
  }

  private object(): object {
    let fields: Record<string, unknown> = {};
    for (let left = this.int32(); left > 0; left -= 1) {
      const name = this.value() as string;
      // A topic may have this name, and an assignment would change the prototype.
      if (name === '__proto__') fields = { ...fields, [name]: this.value() };
      else fields[name] = this.value();
    }
    return fields;
  }
}
