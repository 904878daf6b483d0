// Goal: the dead letters of a queue can be listed without describing its group.
// Method: a simulated cluster, behind a connection whose group requests fail.
import { expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { openDeadLetters } from '../../../src/cli/dead-letters/find-topic.ts';
import { listDeadLetters } from '../../../src/client/dead-letters/list-dead-letters.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { simulate } from '../../../src/testing/index.ts';

test.each(['GROUP_AUTHORIZATION_FAILED', 'COORDINATOR_NOT_AVAILABLE'] as const)(
  'the dead letters of a queue are found despite %s',
  (errorName) =>
    simulate({ brokers: 1, topics: { mails: 1 }, seed: 1 }, async (cluster) => {
      const kafka = cluster.kafka({ logLevel: 0 });
      await using producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic: 'mails', messages: [{ value: 'hello' }] });
      await using worker = kafka.shareConsumer({
        groupId: 'mailer',
        deadLetterTopic: 'dlq.mailer',
      });
      await worker.subscribe({ topics: ['mails'] });
      await (await worker.messages().next()).value.reject();
      await using letters = kafka.read('dlq.mailer');
      await letters.next();

      const broker: BrokerApi = await cluster.client();
      broker.group = () => Promise.reject(new BrokerError(errorName));
      for (const topic of [undefined, 'dlq.mailer']) {
        const found = await openDeadLetters(broker, 'mailer', topic);
        expect(await listDeadLetters(broker, found)).toMatchObject([{ id: 'mails/0/0' }]);
      }
      await expect(openDeadLetters(broker, 'other', undefined)).rejects.toMatchObject({
        errorName,
      });
    }),
);
