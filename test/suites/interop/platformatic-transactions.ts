/**
 * Runs transactions with @platformatic/kafka. That library can add an offset to a transaction only
 * from a message that a group member has consumed, so this module joins the group and consumes up
 * to the offset.
 */
import type { Consumer, Message, Producer } from '@platformatic/kafka';
import type { Handlers } from './client.ts';

type Library = typeof import('@platformatic/kafka');

interface Member {
  readonly consumer: Consumer;
  readonly stream: AsyncIterator<Message>;
  readonly taken: Message[];
  close(): Promise<void>;
}

export function platformaticTransactions(library: Library, bootstrapBrokers: string[]): Handlers {
  const common = { clientId: 'interop', bootstrapBrokers };
  const producers = new Map<string, Producer>();
  const members = new Map<string, Member>();
  const join = async (groupId: string, topic: string): Promise<Member> => {
    const consumer = new library.Consumer({ ...common, groupId });
    const mode = library.MessagesStreamModes.EARLIEST;
    const options = { topics: [topic], mode, autocommit: false, maxWaitTime: 100 };
    const stream = await consumer.consume(options);
    const messages = stream[Symbol.asyncIterator]();
    const close = async (): Promise<void> => {
      await messages.return?.();
      await stream.close();
      await consumer.close();
    };
    return { consumer, stream: messages, taken: [], close };
  };
  return {
    beginTransaction: async ({ producer: name, transactionalId, topic, values, ...consumed }) => {
      const producer =
        producers.get(name) ??
        new library.Producer({ ...common, idempotent: true, transactionalId });
      producers.set(name, producer);
      const transaction = await producer.beginTransaction();
      const messages = values.map((text, partition) => {
        return { topic, partition, value: Buffer.from(text) };
      });
      await transaction.send({ messages });
      if (consumed.group === undefined) return;
      const member = members.get(name) ?? (await join(consumed.group, consumed.input!));
      members.set(name, member);
      const { consumer, stream, taken } = member;
      while (taken.length < consumed.offset!) taken.push((await stream.next()).value as Message);
      await transaction.addConsumer(consumer);
      await transaction.addOffset(taken[consumed.offset! - 1]!);
    },
    endTransaction: async ({ producer, commit }) => {
      const transaction = producers.get(producer)!.transaction!;
      await (commit ? transaction.commit() : transaction.abort()).catch((error: unknown) => {
        throw new Error(causesOf(error).join(': '));
      });
    },
    closeProducer: async ({ producer }) => {
      await members.get(producer)?.close();
      await producers.get(producer)!.close();
    },
  };
}

/**
 * Returns the messages of all nested errors. @platformatic/kafka wraps the broker's error in
 * several levels of AggregateError.
 */
function causesOf(error: unknown): string[] {
  if (error instanceof AggregateError) return error.errors.flatMap(causesOf);
  return [String(error)];
}
