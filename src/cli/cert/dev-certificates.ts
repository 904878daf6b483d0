/**
 * Writes the files of `flotilla cert dev`: a CA, and the broker and user certificates that it
 * signs.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../cli-error.ts';
import { createAuthority, issueCertificate, type CertificateWithKey } from './certificate.ts';

export interface DevCertificatesOptions {
  readonly directory: string;
  /**
   * The host names to put in the broker certificate. Default: localhost and the loopback addresses.
   * It is an error to set this if a broker certificate already exists.
   */
  readonly hosts?: readonly string[];
  /**
   * The users to create certificates for, besides the administrator. The administrator's
   * certificate is always created if it is missing.
   */
  readonly users?: readonly string[];
  readonly days: number;
}

export const HERE = ['localhost', '127.0.0.1', '::1'];
export const ADMIN = 'admin';
const AUTHORITY = 'Flotilla dev authority';
const AUTHORITY_DAYS = 3650;
const DAY_MS = 24 * 3600 * 1000;
const HOUR_MS = 3600 * 1000;
/** Anyone who can read a key can impersonate its owner. */
const OWNER_ONLY = 0o600;

/**
 * Returns the names of the new files. Never overwrites a file, so repeating the command recreates
 * only deleted ones.
 */
export function makeDevCertificates(options: DevCertificatesOptions): string[] {
  const { directory, hosts, users = [], days } = options;
  const has = (name: string): boolean => existsSync(join(directory, `${name}.pem`));
  const missing = ['ca', 'broker', ADMIN, ...users].filter((name) => !has(name));
  // Fail if hosts were given and a broker certificate already exists, because that certificate may
  // be for different hosts.
  const taken =
    hosts !== undefined && has('broker') ? 'broker' : missing.length > 0 ? undefined : users[0];
  if (taken !== undefined) {
    throw new CliError(
      `${join(directory, taken)}.pem already exists.`,
      `to make a new one, delete it and ${taken}.key.`,
    );
  }
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const made: string[] = [];
  const write = (name: string, { certificate, key }: CertificateWithKey): void => {
    // Write the key before the certificate. A running broker reloads these files when they change,
    // and cannot use a new certificate without its key.
    for (const [file, text] of [
      [`${name}.key`, key],
      [`${name}.pem`, certificate],
    ] as const) {
      writeNew(join(directory, file), text);
    }
    made.push(`${name}.pem`);
  };

  if (!has('ca')) write('ca', createAuthority(AUTHORITY, validFor(AUTHORITY_DAYS)));
  const authority = {
    name: AUTHORITY,
    certificate: readFileSync(join(directory, 'ca.pem'), 'utf8'),
    key: readFileSync(join(directory, 'ca.key'), 'utf8'),
  };
  const validity = validFor(days);
  if (hosts !== undefined || !has('broker')) {
    const request = { name: 'broker', hosts: hosts ?? HERE, owner: 'broker' } as const;
    write('broker', issueCertificate(authority, { ...request, ...validity }));
  }
  for (const name of new Set([ADMIN, ...users])) {
    if (has(name)) continue;
    write(name, issueCertificate(authority, { name, hosts: [], owner: 'user', ...validity }));
  }
  return made;
}

function writeNew(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx', mode: OWNER_ONLY });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    throw new CliError(`${path} already exists.`, 'delete it, or choose another --directory.');
  }
}

/**
 * Returns a certificate's validity period. It starts an hour in the past to allow for clock skew.
 */
function validFor(days: number): { readonly from: Date; readonly to: Date } {
  const now = Date.now();
  return { from: new Date(now - HOUR_MS), to: new Date(now + days * DAY_MS) };
}
