export class NotText extends Error {
  override readonly name = 'NotText';
}

/** Decodes a file of UTF-8, without its byte order mark. `source` names it in the error. */
export function textOf(bytes: Uint8Array, source: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new NotText(`${source} is not UTF-8 text; save it as UTF-8.`);
  }
}

const DER_SEQUENCE = 0x30;

/** Lets a DER file pass, so that the caller asks for PEM and not for another encoding. */
export function pemTextOf(bytes: Uint8Array, source: string): string {
  return bytes[0] === DER_SEQUENCE ? new TextDecoder().decode(bytes) : textOf(bytes, source);
}
