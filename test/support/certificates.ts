/** Generates certificates while the tests run, so that they are never expired. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createAuthority,
  issueCertificate,
  type CertificateRequest,
  type CertificateWithKey,
} from '../../src/cli/cert/certificate.ts';

const HOUR_MS = 3600 * 1000;
/** An authority outlasts what it issues. */
const AUTHORITY_MS = 3650 * 24 * HOUR_MS;

export interface CertificateFiles extends CertificateWithKey {
  readonly certificateFile: string;
  readonly keyFile: string;
}

/** A certificate authority with a directory for the certificates that it issues. */
export class TestAuthority {
  readonly name: string;
  readonly directory = mkdtempSync(join(tmpdir(), 'flotilla-certificates-'));
  readonly ca: CertificateWithKey;
  readonly caFile = join(this.directory, 'ca.pem');

  constructor(name = 'Test authority', validity = validFor(0, AUTHORITY_MS)) {
    this.name = name;
    this.ca = createAuthority(name, validity);
    mkdirSync(this.directory, { recursive: true });
    writeFileSync(this.caFile, this.ca.certificate);
  }

  /**
   * Issues a certificate and writes it to `<name>.pem` and `<name>.key`, overwriting any existing
   * files. By default, it is a broker certificate for `localhost` and 127.0.0.1.
   */
  issue(name: string, request: Partial<CertificateRequest> = {}): CertificateFiles {
    const certificateFile = join(this.directory, `${name}.pem`);
    const keyFile = join(this.directory, `${name}.key`);
    const hosts = request.owner === 'user' ? [] : ['localhost', '127.0.0.1'];
    const made = issueCertificate(
      { ...this.ca, name: this.name },
      { name, hosts, owner: 'broker', ...validFor(0), ...request },
    );
    writeFileSync(certificateFile, made.certificate);
    writeFileSync(keyFile, made.key);
    return { ...made, certificateFile, keyFile };
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** A validity period that is centered `fromNowMs` from now, and lasts two hours by default. */
export function validFor(
  fromNowMs: number,
  halfMs = HOUR_MS,
): { readonly from: Date; readonly to: Date } {
  const middle = Date.now() + fromNowMs;
  return { from: new Date(middle - halfMs), to: new Date(middle + halfMs) };
}
