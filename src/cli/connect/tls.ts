/**
 * TLS certificates for commands. They come from environment variables, so they need to be set only
 * once per shell.
 */
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { TLSOptions } from '../../client/types/tls.ts';
import { NotText, pemTextOf } from '../../base/decode-text.ts';
import { CliError } from '../cli-error.ts';

/**
 * Options for `wss://` URLs. Undefined means that Node's default CAs are trusted and no client
 * certificate is sent.
 */
export function tlsOptions(urls: readonly string[]): TLSOptions | undefined {
  const ca = read('FLOTILLA_CA');
  const [cert, key] = [read('FLOTILLA_CERT'), read('FLOTILLA_KEY')];
  if ((cert === undefined) !== (key === undefined)) {
    throw new CliError(
      'A client certificate needs both a certificate file and a key file.',
      'set both FLOTILLA_CERT and FLOTILLA_KEY.',
    );
  }
  if (ca === undefined && cert === undefined) return undefined;
  if (urls.some((url) => /^(?:wss|https):/i.test(url))) checkFiles(ca, cert, key);
  return { ...(ca && { ca }), ...(cert && { cert, key }) };
}

/** Node ignores a CA that it cannot parse, and OpenSSL's errors name no file. */
function checkFiles(ca?: string, cert?: string, key?: string): void {
  const fault = (variable: string, what: string, next: string): CliError =>
    new CliError(`${variable} is ${process.env[variable]}, which ${what}.`, next);
  const files = [
    ['FLOTILLA_CA', ca, 'x509'],
    ['FLOTILLA_CERT', cert, 'x509'],
    ['FLOTILLA_KEY', key, 'pkey'],
  ] as const;
  for (const [variable, text, tool] of files) {
    if (!text || text.includes('-----BEGIN ')) continue;
    throw fault(
      variable,
      'is not a PEM file',
      `if it is DER, convert it with: openssl ${tool} -inform der -in FILE -out NEW_FILE`,
    );
  }
  if (!cert || !key) return;
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    if (key.includes('ENCRYPTED')) {
      throw fault(
        'FLOTILLA_KEY',
        'is encrypted',
        'decrypt it with: openssl pkey -in FILE -out NEW_FILE',
      );
    }
    const { code } = error as NodeJS.ErrnoException;
    const what = code?.endsWith('MISMATCH')
      ? 'is not the key of FLOTILLA_CERT'
      : `cannot be used with FLOTILLA_CERT (${code})`;
    throw fault('FLOTILLA_KEY', what, 'use a certificate and the key that was created with it.');
  }
}

function read(variable: string): string | undefined {
  const path = process.env[variable] || undefined;
  if (path === undefined) return undefined;
  try {
    return pemTextOf(readFileSync(path), path);
  } catch (error) {
    if (error instanceof NotText) throw error;
    const { code } = error as NodeJS.ErrnoException;
    throw new CliError(`${variable} is ${path}, which cannot be read (${code}).`, 'correct it.');
  }
}
