/**
 * Declares the only globals, besides the JavaScript built-ins, that the platform-independent code
 * listed in tsconfig.pure.json may use. That code is compiled with `"types": []`, so using timers,
 * `process`, `Buffer`, `console` or `node:*` there is a compile error. Only tsconfig.pure.json
 * reads this file.
 */
declare class TextEncoder {
  encode(text?: string): Uint8Array<ArrayBuffer>;
  encodeInto(text: string, target: Uint8Array): { read: number; written: number };
}
declare class TextDecoder {
  constructor(label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean });
  readonly encoding: string;
  decode(bytes?: Uint8Array, options?: { stream?: boolean }): string;
}
interface AbortSignal {
  readonly aborted: boolean;
  readonly reason: unknown;
  throwIfAborted(): void;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}
declare class AbortController {
  readonly signal: AbortSignal;
  abort(reason?: unknown): void;
}
/** Only deterministic functions are declared. Random numbers come from `platform/random.ts`. */
declare const crypto: {
  readonly subtle: {
    importKey(
      format: 'raw',
      key: Uint8Array<ArrayBuffer>,
      algorithm: { readonly name: 'HMAC'; readonly hash: string },
      isExtractable: false,
      uses: 'sign'[],
    ): Promise<object>;
    sign(algorithm: 'HMAC', key: object, data: Uint8Array<ArrayBuffer>): Promise<ArrayBuffer>;
    digest(hash: string, data: ArrayBuffer): Promise<ArrayBuffer>;
  };
};
