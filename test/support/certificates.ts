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

  constructor(name = 'Test authority') {
    this.name = name;
    this.ca = createAuthority(name, validFor(0));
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

/** A validity period of two hours, centered `fromNowMs` from now. */
export function validFor(fromNowMs: number): { readonly from: Date; readonly to: Date } {
  const middle = Date.now() + fromNowMs;
  return { from: new Date(middle - HOUR_MS), to: new Date(middle + HOUR_MS) };
}
