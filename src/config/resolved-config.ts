/** The resolved configuration that the code uses: the value and origin of every setting. */
import type { z } from 'zod';
import type { MemoryShares } from './memory-shares.ts';
import type { SettingName, SETTINGS } from './settings.ts';

export type Camel<Name extends string> = Name extends `${infer Head}.${infer Tail}`
  ? `${Head}${Capitalize<Camel<Tail>>}`
  : Name;

type ValueOf<Name extends SettingName> =
  | z.infer<(typeof SETTINGS)[Name]['schema']>
  | ((typeof SETTINGS)[Name]['default'] extends undefined ? undefined : never);

/**
 * Where each setting's value came from, such as 'default', 'config/broker.yaml:12',
 * 'FLOTILLA_CONFIG_HTTP_PORT' or '--data'.
 */
export type Origins = Readonly<Record<SettingName, string>>;

/** Has one camel-case field per setting: `log.segment.bytes` becomes `logSegmentBytes`. */
export type BrokerConfig = {
  readonly [Name in SettingName as Camel<Name>]: ValueOf<Name>;
} & { readonly origins: Origins; readonly shares: MemoryShares };

/** Reads a setting by its dotted name, for code that walks over settings. */
export function configValue(config: BrokerConfig, name: SettingName): unknown {
  return (config as unknown as Record<string, unknown>)[camelCase(name)];
}

export function camelCase(name: string): string {
  return name.replaceAll(/\.([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * Returns the name of the setting that caps the size of a batch. There are three candidates: the
 * frame size limits for WebSocket clients, for Kafka clients, and between brokers.
 *
 * A batch can arrive through either kind of client, so the larger client limit applies. But the
 * batch must also be replicated, so the inter-broker limit applies if it is lower than that.
 */
export function batchFrameSetting(config: BrokerConfig): SettingName {
  const { frameMaxBytes, socketRequestMaxBytes, peerFrameMaxBytes } = config;
  const isKafkaMore = socketRequestMaxBytes > frameMaxBytes;
  const fromClients = Math.max(frameMaxBytes, socketRequestMaxBytes);
  if (peerFrameMaxBytes <= fromClients) return 'peer.frame.max.bytes';
  return isKafkaMore ? 'socket.request.max.bytes' : 'frame.max.bytes';
}
