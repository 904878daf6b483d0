/**
 * Creates the TLS network layer that a broker uses for inter-broker connections, with a certificate
 * from a test CA.
 */
import { resolveBrokerConfig } from '../../src/config/broker-config.ts';
import type { CertificateRequest } from '../../src/cli/cert/certificate.ts';
import type { Network } from '../../src/platform/network.ts';
import { BrokerTls } from '../../src/transport/broker-tls.ts';
import { TcpNetwork } from '../../src/transport/tcp-network.ts';
import type { TestAuthority } from './certificates.ts';
import { recordingLogger, type RecordedEvent } from './recording-logger.ts';

export interface TestPeer {
  readonly network: Network;
  readonly events: readonly RecordedEvent[];
  /** The reasons why connections were rejected. */
  readonly refusals: string[];
  close(): void;
}

export interface TestPeerOptions {
  readonly mode?: 'off' | 'accept' | 'required';
  readonly certificate?: Partial<CertificateRequest>;
  /** The host names that are accepted in other brokers' certificates (`peer.ssl.names`). */
  readonly names?: readonly string[];
}

let count = 0;

export async function createTestPeer(
  authority: TestAuthority,
  { mode = 'required', certificate = {}, names = [] }: TestPeerOptions = {},
): Promise<TestPeer> {
  count += 1;
  const files = authority.issue(`broker-${count}`, certificate);
  const settings = {
    'peer.ssl': mode,
    'peer.ssl.names': names,
    'ssl.certificate.location': files.certificateFile,
    'ssl.key.location': files.keyFile,
    'ssl.ca.location': authority.caFile,
  };
  const config = resolveBrokerConfig([{ origin: 'test', settings }]);
  const { logger, events } = recordingLogger();
  const refusals: string[] = [];
  const refused = (_: string | undefined, reason: string) => void refusals.push(reason);
  const tls = await BrokerTls.open(config, { logger, refused });
  return {
    // On a busy machine, twenty handshakes at once may need more than the usual two seconds.
    network: tls!.forPeers(new TcpNetwork({ connectTimeoutMs: 30_000 })),
    events,
    refusals,
    close: () => tls!.close(),
  };
}
