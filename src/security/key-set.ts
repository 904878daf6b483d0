/**
 * The public keys that verify tokens: a JSON Web Key Set from a file or a URL. The set is reloaded
 * periodically.
 *
 * If a token names an unknown key, the login waits for a new reload, because the key might have
 * just been published. Rejecting the token right away would be a fatal error for the client. All
 * waiting logins share one reload, so that a flood of tokens cannot cause a flood of reloads.
 */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import {
  createLocalJWKSet,
  errors,
  type JSONWebKeySet,
  type JWTHeaderParameters,
  type JWTVerifyGetKey,
} from 'jose';
import { showUrl } from '../config/validate-sasl-settings.ts';
import { BrokerError } from '../model/errors.ts';
import { textOf } from '../base/decode-text.ts';
import { sleep, withTimeout } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';

export interface KeySetSettings {
  /** The URL of the key set. Its scheme is `http`, `https` or `file`. */
  readonly url: string;
  readonly refreshMs: number;
}

export interface KeySetModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

type Keys = ReturnType<typeof createLocalJWKSet>;

const BYTES_MAX = 1024 * 1024;
const KEYS_MAX = 1000;
const RESPONSE_MS_MAX = 5000;
/**
 * The minimum time between two reloads of the key set, even if tokens keep referring to unknown
 * keys.
 */
const RELOAD_INTERVAL_MS_MIN = 1000;
/** The minimum time before a failed periodic reload is tried again. */
const REFRESH_INTERVAL_MS_MIN = 30_000;
/**
 * Tokens wait this long for a periodic reload, and then use the cached keys until a reload succeeds.
 * Without any wait, a broker that was idle would accept a key that was removed long ago.
 */
const REFRESH_WAIT_MS = 250;

export class KeySet {
  private readonly settings: KeySetSettings;
  private readonly modules: KeySetModules;
  private keys: Keys | undefined;
  private readAtMs = -Infinity;
  private triedAtMs = -Infinity;
  /** The wait for the periodic reload that is due. */
  private refreshWait: Promise<void> | undefined;
  /**
   * `reading` is the reload in progress, and `nextReading` is the one queued after it. Each
   * resolves with true if its reload succeeds.
   */
  private reading: Promise<boolean> | undefined;
  private nextReading: Promise<boolean> | undefined;

  constructor(settings: KeySetSettings, modules: KeySetModules) {
    this.settings = settings;
    this.modules = modules;
  }

  /**
   * Finds the key for a token. Rejects with an error from the `jose` library if there is no such
   * key.
   */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    if (this.keys === undefined) await this.readUnlessJustTried(RELOAD_INTERVAL_MS_MIN);
    else if (this.passedSince(this.readAtMs) >= this.settings.refreshMs) {
      const refresh = this.readUnlessJustTried(REFRESH_INTERVAL_MS_MIN);
      if (this.reading !== undefined) {
        this.refreshWait ??= withTimeout(
          this.modules.clock,
          REFRESH_WAIT_MS,
          refresh,
          () => undefined,
        );
        await this.refreshWait;
      }
    }
    try {
      return await this.find(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      this.nextReading ??= this.readNext();
      if (!(await this.nextReading)) throw unreadable();
      return this.find(header, token);
    }
  };

  async readUnlessJustTried(pauseMs: number): Promise<void> {
    if (this.reading !== undefined || this.passedSince(this.triedAtMs) >= pauseMs) {
      await this.readNow();
    }
  }

  /**
   * Waits for any reload in progress to finish, and then starts a new one. The reload in progress
   * is not enough, because it might have started before the caller's key was published.
   */
  private async readNext(): Promise<boolean> {
    await this.reading;
    const pauseMs = RELOAD_INTERVAL_MS_MIN - this.passedSince(this.triedAtMs);
    if (pauseMs > 0) await sleep(this.modules.clock, pauseMs);
    // Another reload might have started during the pause. It would miss any key that is published
    // after it started. So wait for it to finish, and then start a new reload.
    await this.reading;
    this.nextReading = undefined;
    return this.readNow();
  }

  private readNow(): Promise<boolean> {
    this.reading ??= this.read().finally(() => {
      this.triedAtMs = this.modules.clock.monotonic();
      this.reading = undefined;
    });
    return this.reading;
  }

  private passedSince(monotonicMs: number): number {
    return this.modules.clock.monotonic() - monotonicMs;
  }

  private find(header: JWTHeaderParameters, token: Parameters<Keys>[1]): ReturnType<Keys> {
    if (this.keys !== undefined) return this.keys(header, token);
    throw unreadable();
  }

  /** Reloads the key set, and keeps the previous keys if that fails. */
  private async read(): Promise<boolean> {
    const { url } = this.settings;
    try {
      const set = JSON.parse(await textAt(new URL(url))) as JSONWebKeySet;
      if (!Array.isArray(set?.keys)) throw new Error('it is not a JSON Web Key Set');
      if (set.keys.length > KEYS_MAX) throw new Error(`it has more than ${KEYS_MAX} keys`);
      this.keys = createLocalJWKSet(set);
      this.refreshWait = undefined;
      this.readAtMs = this.modules.clock.monotonic();
      return true;
    } catch (error) {
      const from = showUrl(url);
      const reason = error instanceof Error ? reasonOf(error) : String(error);
      // Log the URL only in redacted form, because it may contain a password. Some error messages
      // include the URL, so redact it in `reason` too.
      this.modules.logger.warn('token-keys-not-read', {
        from,
        reason: reason.replaceAll(url, from),
      });
      return false;
    }
  }
}

/** The retriable error for a key set that cannot be loaded. */
function unreadable(): BrokerError {
  return new BrokerError(
    'NETWORK_EXCEPTION',
    'This broker cannot read the keys of tokens at the moment; its log says why.',
  );
}

function reasonOf({ message, cause }: Error): string {
  return cause instanceof Error ? `${message}: ${cause.message}` : message;
}

async function textAt(url: URL): Promise<string> {
  if (url.protocol === 'file:') return textOf(await readFile(url), fileURLToPath(url));
  const response = await fetch(url, {
    headers: { accept: 'application/json' },
    redirect: 'error',
    signal: AbortSignal.timeout(RESPONSE_MS_MAX),
  });
  if (response.status !== 200) {
    await response.body?.cancel();
    throw new Error(`the server responded with ${response.status}`);
  }
  const decoder = new TextDecoder();
  let text = '';
  let bytes = 0;
  for await (const piece of response.body ?? []) {
    bytes += piece.length;
    if (bytes > BYTES_MAX) throw new Error(`it has more than ${BYTES_MAX} bytes`);
    text += decoder.decode(piece, { stream: true });
  }
  return text + decoder.decode();
}
