/**
 * A broker's PEM files. They are polled, because certificate renewal tools write the files without
 * notifying anyone. New files are used once they match each other and have stopped changing. Until
 * then, the old ones remain in use.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { NotText, pemTextOf } from '../base/decode-text.ts';
import type { Logger } from '../platform/logger.ts';
import { comesFrom, firstToExpire, renewalOf, type ChainLink } from './certificate-chain.ts';
import { ProblemError, withNext } from '../model/problem.ts';

export interface TlsPaths {
  readonly certificate: string;
  readonly key: string;
  /** The trusted CAs. If undefined, no client certificate is requested. */
  readonly ca: string | undefined;
}

/** The contents of the TLS files. */
export interface TlsMaterial {
  readonly cert: string;
  readonly key: string;
  readonly ca?: string;
}

/** An error in the broker's TLS files. Its message is one sentence that names the file. */
export class TlsFilesFault extends ProblemError {
  override readonly name = 'TlsFilesFault';
}

export interface PemFileWatcherModules {
  readonly logger: Logger;
  /**
   * An optional extra validation of the broker's certificate. Returns an error message if the
   * certificate is unacceptable.
   */
  readonly examine?: ((certificate: X509Certificate) => string | undefined) | undefined;
  /**
   * True if the certificate is also used between brokers, so it must be acceptable to peers that
   * trust the same CAs.
   */
  readonly isForPeers?: boolean;
}

const POLL_MS = 2000;
const EXPIRY_WARNING_MS = 14 * 24 * 3600 * 1000;
/**
 * Warn about expiry only in the last 20% of a certificate's lifetime. Otherwise a short-lived
 * certificate would always be within EXPIRY_WARNING_MS of expiring, and would cause constant
 * warnings.
 */
const EXPIRY_WARNING_FRACTION = 0.2;
const WARN_INTERVAL_MS = 24 * 3600 * 1000;

export class PemFileWatcher {
  /** The certificate, private key and trusted CAs that are currently in use. */
  material: TlsMaterial;
  firstToExpire: ChainLink;
  private readonly paths: TlsPaths;
  private readonly modules: PemFileWatcherModules;
  private readonly renewed = new Set<() => void>();
  /** The result of the last poll: the file contents or an error message. */
  private seen: TlsMaterial | string;
  /**
   * Remembers the last rejected TLS files (their contents or the read error), so that they are not
   * rejected again on every poll.
   *
   * `wasValid` is true if the certificate was within its validity period at the time. When the
   * certificate enters or leaves that period, the files are checked again.
   */
  private refused: { readonly found: TlsMaterial | string; readonly wasValid: boolean } | undefined;
  private lastWarning = { event: '', atMs: 0 };
  private timer: NodeJS.Timeout | undefined;

  private constructor(paths: TlsPaths, material: TlsMaterial, modules: PemFileWatcherModules) {
    this.paths = paths;
    this.material = material;
    this.firstToExpire = firstToExpireIn(paths, material);
    this.seen = material;
    this.modules = modules;
    this.warnOfExpiry();
  }

  /** Loads the TLS files. Rejects with a TlsFilesFault if they are unusable. */
  static async open(
    paths: TlsPaths,
    modules: PemFileWatcherModules,
    pollMs = POLL_MS,
  ): Promise<PemFileWatcher> {
    const material = await read(paths);
    check(paths, material, modules);
    const files = new PemFileWatcher(paths, material, modules);
    files.schedule(pollMs);
    return files;
  }

  /**
   * Registers a listener for certificate renewals. Returns a function that removes the listener.
   */
  onRenewed(listener: () => void): () => void {
    this.renewed.add(listener);
    return () => this.renewed.delete(listener);
  }

  close(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private schedule(pollMs: number): void {
    this.timer = setTimeout(() => {
      void this.poll().then(() => {
        if (this.timer !== undefined) this.schedule(pollMs);
      });
    }, pollMs).unref();
  }

  private async poll(): Promise<void> {
    const found = await read(this.paths).catch((error: Error) => error.message);
    this.warnOfExpiry();
    const isSettled = isSame(found, this.seen);
    this.seen = found;
    // Use the new files only after two consecutive polls have read the same contents. A renewal
    // tool replaces the files one at a time, so a single poll could see a mix of old and new files.
    if (!isSettled || isSame(found, this.material)) return;
    const wasValid = isValidNow(found);
    const { refused } = this;
    if (refused !== undefined && isSame(found, refused.found) && wasValid === refused.wasValid) {
      return;
    }
    try {
      if (typeof found === 'string') throw new TlsFilesFault(found);
      const { validFrom, validTo } = leafOf(found);
      if (!wasValid && isValidNow(this.material)) {
        const later = Date.now() < Date.parse(validFrom) ? '; it is used from then on' : '';
        throw new TlsFilesFault(
          `The certificate in ${this.paths.certificate} is valid from ${validFrom} to ${validTo}, and not now${later}.`,
        );
      }
      check(this.paths, found, this.modules);
      this.material = found;
      this.firstToExpire = firstToExpireIn(this.paths, found);
      this.refused = undefined;
      this.lastWarning = { event: '', atMs: 0 };
      for (const listener of this.renewed) listener();
      const { certificate } = this.paths;
      this.modules.logger.info('certificate-renewed', {
        certificate,
        until: this.firstToExpire.certificate.validTo,
      });
      this.warnOfExpiry();
    } catch (error) {
      this.refused = { found, wasValid };
      this.modules.logger.error('certificate-not-renewed', {
        reason: (error as Error).message,
        consequence: `the previous certificate stays in use until ${this.firstToExpire.certificate.validTo}`,
      });
    }
  }

  private warnOfExpiry(): void {
    const nowMs = Date.now();
    const { validFrom } = leafOf(this.material);
    const { name, certificate, endsAtMs } = this.firstToExpire;
    const lifeMs = endsAtMs - Date.parse(certificate.validFrom);
    const soonMs = Math.min(EXPIRY_WARNING_MS, lifeMs * EXPIRY_WARNING_FRACTION);
    if (nowMs < Date.parse(validFrom)) {
      const reason = `The certificate in ${this.paths.certificate} is not valid before ${validFrom}.`;
      this.warn('certificate-not-yet-valid', reason);
    } else if (nowMs >= endsAtMs) {
      this.warn('certificate-expired', `The ${name} expired ${certificate.validTo}.`);
    } else if (nowMs >= endsAtMs - soonMs) {
      this.warn('certificate-expires-soon', `The ${name} ends ${certificate.validTo}.`);
    }
  }

  private warn(
    event: `certificate-${'not-yet-valid' | 'expires-soon' | 'expired'}`,
    reason: string,
  ): void {
    const nowMs = Date.now();
    if (event === this.lastWarning.event && nowMs - this.lastWarning.atMs < WARN_INTERVAL_MS)
      return;
    this.lastWarning = { event, atMs: nowMs };
    const { logger } = this.modules;
    const next =
      event === 'certificate-not-yet-valid' ? COMPARE_CLOCKS : renewalOf(this.firstToExpire);
    if (event === 'certificate-expires-soon') logger.warn(event, { reason, next });
    else logger.error(event, { reason, consequence: 'clients and other brokers refuse it', next });
  }
}

const COMPARE_CLOCKS = 'compare the clocks of this machine and the certificate authority';

/** Throws a TlsFilesFault if a file has no certificates. */
export function firstToExpireIn(
  paths: Omit<TlsPaths, 'key'>,
  { cert, ca }: Omit<TlsMaterial, 'key'>,
): ChainLink {
  const linksIn = (path: string, text: string) =>
    certificatesIn(path, text).map((certificate) => ({ certificate, path }));
  const [leaf, ...intermediates] = linksIn(paths.certificate, cert);
  return firstToExpire(leaf!, [
    ...(ca === undefined ? [] : linksIn(paths.ca!, ca)),
    ...intermediates,
  ]);
}

async function read({ certificate, key, ca }: TlsPaths): Promise<TlsMaterial> {
  return {
    cert: await readText('ssl.certificate.location', certificate),
    key: await readText('ssl.key.location', key),
    ...(ca === undefined ? {} : { ca: await readText('ssl.ca.location', ca) }),
  };
}

async function readText(setting: string, path: string): Promise<string> {
  try {
    return pemTextOf(await readFile(path), path);
  } catch (error) {
    if (error instanceof NotText) throw new TlsFilesFault(`${setting}: ${error.message}`);
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT')
      throw new TlsFilesFault(
        withNext(
          `${setting} is ${path}, which does not exist`,
          'correct it, or create files to try TLS with: npx flotilla cert dev',
        ),
      );
    if (code === 'EACCES')
      throw new TlsFilesFault(
        `${setting} is ${path}, which this user may not read; give the user of the broker access.`,
      );
    throw new TlsFilesFault(`${setting} is ${path}, which cannot be read: ${message}.`);
  }
}

function isSame(one: TlsMaterial | string, other: TlsMaterial | string): boolean {
  if (typeof one === 'string' || typeof other === 'string') return one === other;
  return one.cert === other.cert && one.key === other.key && one.ca === other.ca;
}

/** Throws a TlsFilesFault if the files cannot be used together. */
function check(
  paths: TlsPaths,
  material: TlsMaterial,
  { examine, isForPeers = false }: PemFileWatcherModules,
): void {
  const { cert, key, ca } = material;
  const [leaf, ...others] = certificatesIn(paths.certificate, cert);
  const fault = examine?.(leaf!);
  if (fault !== undefined) throw new TlsFilesFault(`${paths.certificate}: ${fault}`);
  const authorities = ca === undefined ? [] : certificatesIn(paths.ca!, ca);
  if (isForPeers && !comesFrom(leaf!, authorities, others)) {
    throw new TlsFilesFault(
      `The certificate in ${paths.certificate} does not come from an authority (CA) in ${paths.ca}, so other brokers would refuse it; add its authority on every broker first.`,
    );
  }
  if (!leaf!.checkPrivateKey(privateKeyIn(paths.key, key))) {
    throw new TlsFilesFault(
      `The key in ${paths.key} does not belong to the certificate in ${paths.certificate}; use the one that the certificate was made for.`,
    );
  }
  try {
    createSecureContext(material);
  } catch (error) {
    throw new TlsFilesFault(
      `The certificate in ${paths.certificate} cannot be used: ${(error as Error).message}.`,
    );
  }
}

function privateKeyIn(path: string, text: string) {
  if (/ENCRYPTED/.test(text)) {
    throw new TlsFilesFault(`The key in ${path} has a passphrase; store it without one.`);
  }
  try {
    return createPrivateKey(text);
  } catch {
    throw new TlsFilesFault(`${path} does not contain a complete private key in PEM format.`);
  }
}

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

function certificatesIn(path: string, text: string): X509Certificate[] {
  const blocks = text.match(PEM_CERTIFICATE) ?? [];
  const begun = text.split('-----BEGIN CERTIFICATE-----').length - 1;
  try {
    if (blocks.length > 0 && blocks.length === begun) {
      return blocks.map((block) => new X509Certificate(block));
    }
  } catch {
    // Ignore the parse error, and throw the clearer error below instead.
  }
  throw new TlsFilesFault(`${path} does not contain complete certificates in PEM format.`);
}

/**
 * Whether the certificate is within its validity period. False if the files could not be read or
 * parsed.
 */
function isValidNow(found: TlsMaterial | string): boolean {
  if (typeof found === 'string') return false;
  try {
    const { validFrom, validTo } = leafOf(found);
    const nowMs = Date.now();
    return Date.parse(validFrom) <= nowMs && nowMs < Date.parse(validTo);
  } catch {
    return false;
  }
}

function leafOf({ cert }: TlsMaterial): X509Certificate {
  return new X509Certificate(cert);
}
