/** Stops a command on a protected topic before it uploads anything or asks a question. */
import type { BrokerApi } from '../api/broker-api.ts';
import { DELETE_ENABLE, liftCommand, protectionIn } from '../model/protection.ts';
import { CliError } from './cli-error.ts';
import { isBrokerError } from './connect/retry-rules.ts';

/** Undefined also if the configs cannot be read. The brokers enforce the protection anyway. */
export async function protectionOf(
  broker: BrokerApi,
  topic: string,
): Promise<ReturnType<typeof protectionIn>> {
  return protectionIn(
    await broker.describeTopicConfig(topic).catch((error: unknown) => {
      if (isBrokerError(error)) return undefined;
      throw error;
    }),
  );
}

export function protectedError(topic: string, source: 'topic' | 'brokers'): CliError {
  const owner = source === 'topic' ? 'its config' : 'the broker setting';
  return new CliError(
    `Topic ${topic} is protected by ${owner} ${DELETE_ENABLE}=false. Nothing was deleted.`,
    `lift the protection with: ${liftCommand(topic)}`,
  );
}
