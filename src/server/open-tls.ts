import type { BrokerConfig } from '../config/resolved-config.ts';
import { RejectionLog } from '../gateway/access/rejection-log.ts';
import { BrokerTls } from '../transport/broker-tls.ts';
import { TlsFilesFault } from '../transport/pem-file-watcher.ts';
import { StartRefused } from './start-refused.ts';
import { type BrokerModules } from './open-broker.ts';

/** Loads the broker's TLS certificates. Returns undefined if no certificate is configured. */
export async function openTls(
  config: BrokerConfig,
  modules: Pick<BrokerModules, 'clock' | 'logger' | 'meter'>,
): Promise<BrokerTls | undefined> {
  const { logger, meter } = modules;
  const refusals = new RejectionLog(modules);
  const refused = (remote: string | undefined, reason: string): void =>
    refusals.tell(reason, { remote, reason });
  try {
    const tls = await BrokerTls.open(config, { logger, refused });
    if (tls === undefined) return undefined;
    const help =
      'Unix time at which the certificate of this broker, or a CA in its chain, expires. Absent without TLS.';
    meter.gauge('flotilla_certificate_end_timestamp_seconds', help, [], () => [
      { labels: {}, value: tls.firstToExpire.endsAtMs / 1000 },
    ]);
    meter.gauge(
      'flotilla_certificate_info',
      'Always 1. The label names the certificate of the chain that expires first. Absent without TLS.',
      ['certificate'],
      () => [{ labels: { certificate: tls.firstToExpire.name }, value: 1 }],
    );
    return tls;
  } catch (error) {
    throw error instanceof TlsFilesFault ? new StartRefused(error) : error;
  }
}
