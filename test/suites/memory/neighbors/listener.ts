/** Broker 1 as its clients see it, with or without TLS, and the topics and streams that it serves. */
import { nodeId } from '../../../../src/model/ids.ts';
import type { CertificateFiles } from '../../../support/certificates.ts';
import type { BrokerPlace, ClusterProcesses } from '../../../support/cluster-processes.ts';
import { BATCH_BYTES } from '../fill.ts';
import { createStream, PROTOCOLS, type ProtocolName, type Target } from './protocols.ts';
import { valuesOf } from './values.ts';

export const BROKER = nodeId(1);
/** The case has its own network, so these are free. Each broker adds its ID. */
const TLS_PORTS = { http: 8440, kafka: 9440 };

export function listenerSettings(place: BrokerPlace, files: CertificateFiles) {
  const { host, httpPort, kafkaPort, nodeId: id } = place;
  return {
    'http.host': null,
    'http.port': null,
    'kafka.host': null,
    'kafka.port': null,
    listeners: `PLAINTEXT://${host}:${kafkaPort},SSL://${host}:${TLS_PORTS.kafka + id}`,
    'http.listeners': `HTTP://${host}:${httpPort},HTTPS://${host}:${TLS_PORTS.http + id}`,
    'listener.security.protocol.map': 'HTTPS:SSL',
    'ssl.certificate.location': files.certificateFile,
    'ssl.key.location': files.keyFile,
    'auto.leader.rebalance.enable': false,
  };
}

export class Listener {
  readonly ca: string | undefined;
  private readonly cluster: ClusterProcesses;
  private readonly backlogs = new Map<string, string>();
  private names = 0;

  constructor(cluster: ClusterProcesses, ca: string | undefined) {
    this.cluster = cluster;
    this.ca = ca;
  }

  addressOf(protocol: ProtocolName): Pick<Target, 'port' | 'ca'> {
    const { httpPort, kafkaPort } = this.cluster.place(BROKER);
    const ports =
      this.ca === undefined
        ? { http: httpPort, kafka: kafkaPort }
        : { http: TLS_PORTS.http + BROKER, kafka: TLS_PORTS.kafka + BROKER };
    return { port: protocol === 'kafka' ? ports.kafka : ports.http, ca: this.ca };
  }

  newName(): string {
    this.names += 1;
    return `${this.ca === undefined ? 'plain' : 'tls'}-${this.names}`;
  }

  /** Creates a topic, or a durable stream for that protocol, and returns its name. */
  async createLog(protocol: ProtocolName, partitions = 1, configs = {}): Promise<string> {
    const log = this.newName();
    if (protocol === 'streams') await this.withTarget(protocol, log, createStream);
    else {
      await this.cluster.createTopic(log, partitions, configs);
      await this.lead(log);
    }
    return log;
  }

  /** Returns the name of a log with these records in batches of up to 1 MB. It is filled on first use. */
  async backlog(
    protocol: ProtocolName,
    records: number,
    valueBytes: number,
    partitions = 1,
  ): Promise<string> {
    const writer = protocol === 'streams' ? protocol : 'kafka';
    const key = [writer, records, valueBytes, partitions].join();
    if (this.backlogs.has(key)) return this.backlogs.get(key)!;
    const log = await this.createLog(writer, partitions);
    await this.withTarget(writer, log, async (target) => {
      const send = await PROTOCOLS[writer].writer({ ...target, partitions });
      const recordsPerSend = partitions * Math.floor(BATCH_BYTES / valueBytes);
      for (let first = 0; first < records; first += recordsPerSend) {
        await send(valuesOf(first, Math.min(recordsPerSend, records - first), valueBytes));
      }
    });
    this.backlogs.set(key, log);
    return log;
  }

  /** Moves the leaders of these topics to the broker. Without names, those of the backlogs. */
  async lead(...topics: string[]): Promise<void> {
    const names = topics.length > 0 ? topics : [...this.backlogs.values()];
    await this.cluster.until(`broker ${BROKER} leads ${names.join(', ')}`, () =>
      this.cluster.ask(async (client) => {
        const elsewhere = (await client.describeTopics(names)).flatMap(({ name, partitions }) =>
          partitions
            .filter(({ leader }) => leader !== BROKER)
            .map(({ partition }) => ({ topic: name, partition })),
        );
        await Promise.all(elsewhere.map((tp) => client.transferLeadership(tp, BROKER)));
        return elsewhere.length === 0;
      }, BROKER),
    );
  }

  private async withTarget(
    protocol: ProtocolName,
    log: string,
    use: (target: Target) => Promise<void>,
  ): Promise<void> {
    const used = new AbortController();
    try {
      await use({ ...this.addressOf(protocol), log, signal: used.signal });
    } finally {
      used.abort();
    }
  }
}
