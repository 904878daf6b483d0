// Goal: kafkajs moves on from a seed that is still waiting for its cluster, which survives that.
// Method: broker processes, with and without TLS. The seed's peers are down, so the second seed
// belongs to another cluster.
import { Kafka, logLevel } from 'kafkajs';
import { expect, test } from 'vitest';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';

test.each(['PLAINTEXT', 'SSL'])(
  'kafkajs skips a starting broker with a %s listener',
  async (protocol) => {
    using authority = new TestAuthority();
    const { certificateFile, keyFile } = authority.issue('broker');
    const settings = {
      'ssl.certificate.location': certificateFile,
      'ssl.key.location': keyFile,
      'listener.security.protocol.map': `PLAINTEXT:${protocol}`,
    };
    await using starting = await ClusterProcesses.start({ settings });
    await using healthy = await ClusterProcesses.start({ brokers: 1, settings });
    for (const nodeId of starting.nodeIds) await starting.kill9(nodeId);
    await starting.restart(1);
    const admin = new Kafka({
      brokers: [starting.kafkaAddresses[0]!, healthy.kafkaAddresses[0]!],
      ssl: protocol === 'SSL' && { ca: authority.ca.certificate },
      connectionTimeout: 60_000,
      logLevel: logLevel.NOTHING,
    }).admin();
    await admin.connect();
    expect((await admin.describeCluster()).brokers).toHaveLength(1);
    await admin.disconnect();
    expect((await fetch(`${starting.urls[0]!.replace('ws', 'http')}/livez`)).status).toBe(200);
  },
);
