/**
 * Decides whether a certificate belongs to a broker. A broker's certificate must allow both TLS
 * client and TLS server usage. That alone is not enough, because some CAs give both usages to every
 * certificate, including those of users. So the certificate must also name a host of the cluster.
 */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';

const FOR_SERVERS = '1.3.6.1.5.5.7.3.1';
const FOR_CLIENTS = '1.3.6.1.5.5.7.3.2';
/** The prefix of a wildcard name, such as `*.example.org`. */
const ANY_BELOW = '*.';

/**
 * The certificate's `subject` and `keyUsage`. Either may be missing, although Node's types declare
 * both as always present.
 */
type Described = Partial<Pick<X509Certificate, 'subject' | 'keyUsage'>>;

/**
 * Returns the reason why the certificate is not valid for a broker, or undefined if it is valid. A
 * broker acts as both TLS server and TLS client. `names` is the `peer.ssl.names` setting, if that
 * is set.
 */
export function examineBroker(
  certificate: X509Certificate,
  names: readonly string[] = [],
): string | undefined {
  const { subject, keyUsage } = described(certificate);
  const refuse = (reason: string): string =>
    `The certificate of ${subject.replaceAll('\n', ', ')} is not that of a broker: ${reason}.`;
  if (![FOR_SERVERS, FOR_CLIENTS].every((usage) => keyUsage.includes(usage)))
    return refuse('its extended key usage must be serverAuth and clientAuth');
  if (names.length === 0 || names.some((name) => isFor(certificate, name))) return undefined;
  return refuse(`it names no host of peer.ssl.names (${names.join(', ')})`);
}

function described({ subject = '', keyUsage = [] }: Described): Required<Described> {
  return { subject, keyUsage };
}

export function isFor(certificate: X509Certificate, name: string): boolean {
  if (isIP(name) !== 0) return certificate.checkIP(name) !== undefined;
  if (!name.startsWith(ANY_BELOW)) return certificate.checkHost(name) !== undefined;
  const end = name.slice(1).toLowerCase();
  const names = certificate.subjectAltName ?? '';
  // Node puts quotes around a subject alternative name that could be mistaken for several names. A
  // list with such a name cannot be split safely, so it is treated as matching no host.
  const hosts = names.includes('"') ? [] : names.split(', ');
  return hosts.some((host) => host.startsWith('DNS:') && host.toLowerCase().endsWith(end));
}
