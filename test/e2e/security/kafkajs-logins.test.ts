// Goal: the `ssl` and `sasl` options of kafkajs do the same in `flotilla/client`. Method: as in
// test/contract/kafkajs, with a broker process, because test clusters have no listener with a login.
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { Kafka, type KafkaConfig } from 'kafkajs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Kafka as FlotillaKafka } from '../../../src/client/index.ts';
import { outcome, untyped } from '../../contract/kafkajs/trial.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

it('both clients get the same result from each mechanism, with right and wrong credentials', async () => {
  using authority = new TestAuthority();
  const { certificateFile, keyFile } = authority.issue('broker');
  const keys = await generateKeyPair('ES256');
  const keysFile = join(authority.directory, 'keys.json');
  writeFileSync(
    keysFile,
    JSON.stringify({ keys: [{ ...(await exportJWK(keys.publicKey)), kid: 'one' }] }),
  );
  const [tcpPort, wsPort] = await freePorts(2);
  const cluster = await ClusterProcesses.start({
    brokers: 1,
    settings: {
      'ssl.certificate.location': certificateFile,
      'ssl.key.location': keyFile,
      'super.users': 'User:ada',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512,SCRAM-SHA-256,PLAIN,OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keysFile).href,
      'sasl.oauthbearer.expected.issuer': 'issuer',
      'sasl.oauthbearer.expected.audience': 'flotilla',
    },
    settingsOf: ({ kafkaPort, httpPort }) => ({
      'kafka.host': null,
      'kafka.port': null,
      'http.host': null,
      'http.port': null,
      'anonymous.access': 'all',
      listeners: `LOCAL://${HOST}:${kafkaPort},SASL_SSL://${HOST}:${tcpPort}`,
      'http.listeners': `LOCAL://${HOST}:${httpPort},SASL_SSL://${HOST}:${wsPort}`,
    }),
  });
  onTestFinished(() => cluster.stop());
  await cluster.createTopic('orders', 1);
  await flotilla(['user', 'add', 'ada'], {
    env: { FLOTILLA_BROKERS: cluster.urls.join(',') },
    input: 'the right one\n',
  });

  const logins = [true, false].flatMap((isRight) => [
    ...['plain', 'scram-sha-256', 'scram-sha-512'].map((mechanism) => ({
      mechanism,
      username: 'ada',
      password: isRight ? 'the right one' : 'another',
    })),
    {
      mechanism: 'oauthbearer',
      oauthBearerProvider: async () => {
        const token = new SignJWT({
          sub: 'ada',
          flotilla_grants: [{ operations: ['all'] }],
          iss: 'issuer',
          aud: isRight ? 'flotilla' : 'other',
        });
        return {
          value: await token
            .setProtectedHeader({ alg: 'ES256', kid: 'one' })
            .setExpirationTime('1h')
            .sign(keys.privateKey),
        };
      },
    },
  ]);
  const results = async (Client: typeof Kafka, broker: string): Promise<unknown[]> => {
    const found = [];
    for (const sasl of logins) {
      const config: KafkaConfig = {
        brokers: [broker],
        ssl: { ca: [authority.ca.certificate] },
        sasl: untyped(sasl),
        logLevel: 0,
        connectionTimeout: WAIT_MS_MAX,
        authenticationTimeout: WAIT_MS_MAX,
        reauthenticationThreshold: 1000,
      };
      const admin = new Client(config).admin();
      found.push(await outcome(() => admin.connect().then(() => admin.listTopics())));
      await admin.disconnect();
    }
    return found;
  };
  const theirs = await results(Kafka, `${HOST}:${tcpPort}`);
  expect(theirs.filter(Array.isArray)).toHaveLength(4);
  expect(await results(untyped(FlotillaKafka), `${HOST}:${wsPort}`)).toEqual(theirs);
});
