/** Sets up TLS for all listeners of a broker from its settings. */
import type { X509Certificate } from 'node:crypto';
import { parseNameMapping } from '../config/principal-mapping.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import type { SecurityProtocol } from '../model/security-protocol.ts';
import type { Logger } from '../platform/logger.ts';
import type { Network } from '../platform/network.ts';
import { examineBroker } from './verify-broker-certificate.ts';
import { principalNameOf } from './principal-name.ts';
import { PeerNetwork } from './peer-network.ts';
import { ServerTls } from './server-tls.ts';
import type { TcpNetwork } from './tcp-network.ts';
import { PemFileWatcher } from './pem-file-watcher.ts';
import type { ChainLink } from './certificate-chain.ts';

export interface BrokerTlsModules {
  readonly logger: Logger;
  /**
   * Reports a client or broker whose TLS connection was rejected. Any remote party can cause this
   * to be called repeatedly.
   */
  readonly refused: (remote: string | undefined, reason: string) => void;
}

export class BrokerTls {
  private readonly config: BrokerConfig;
  private readonly files: PemFileWatcher;
  private readonly modules: BrokerTlsModules;

  private constructor(config: BrokerConfig, files: PemFileWatcher, modules: BrokerTlsModules) {
    this.config = config;
    this.files = files;
    this.modules = modules;
  }

  /**
   * Loads the broker's certificate and key. Resolves with undefined if they are not configured.
   * Rejects with a TlsFilesFault.
   */
  static async open(
    config: BrokerConfig,
    modules: BrokerTlsModules,
  ): Promise<BrokerTls | undefined> {
    const { sslCertificateLocation: certificate, sslKeyLocation: key, sslCaLocation: ca } = config;
    if (certificate === undefined || key === undefined) return undefined;
    const isForPeers = config.peerSsl !== 'off';
    const examine = isForPeers ? examinerOf(config) : undefined;
    const files = await PemFileWatcher.open(
      { certificate, key, ca },
      { ...modules, examine, isForPeers },
    );
    return new BrokerTls(config, files, modules);
  }

  get firstToExpire(): ChainLink {
    return this.files.firstToExpire;
  }

  /**
   * Returns the TLS setup for client listeners that use `protocol`, which is either SSL or
   * SASL_SSL.
   */
  forClients(protocol: SecurityProtocol): ServerTls {
    const { sslClientAuth, sslPrincipalFormat, sslPrincipalMappingRules } = this.config;
    return new ServerTls(this.files, {
      caller: 'client',
      // As in Kafka, a SASL_SSL listener requests no client certificate, because SASL authenticates
      // the client.
      clientAuth: protocol === 'SSL' ? sslClientAuth : 'none',
      userOf: parseNameMapping(sslPrincipalMappingRules)!,
      ...(sslPrincipalFormat === 'kafka' ? { nameOf: principalNameOf } : {}),
      refused: this.modules.refused,
    });
  }

  /** The inter-broker network, configured according to `peer.ssl`. */
  forPeers(plain: TcpNetwork): Network {
    const { peerSsl, peerSslNames } = this.config;
    if (peerSsl === 'off') return plain;
    const { files, modules } = this;
    const tls = new ServerTls(files, {
      caller: 'broker',
      clientAuth: 'required',
      examine: examinerOf(this.config),
      refused: modules.refused,
    });
    const hasNames = peerSslNames.length > 0;
    return new PeerNetwork(peerSsl, { ...modules, plain, tls, files, hasNames });
  }

  close(): void {
    this.files.close();
  }
}

function examinerOf({ peerSslNames }: BrokerConfig) {
  return (certificate: X509Certificate) => examineBroker(certificate, peerSslNames);
}
