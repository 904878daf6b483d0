/**
 * The responding broker's description of itself: its version, clock, settings and metrics, and the
 * addresses advertised to clients.
 */
import { listenersOf as settingsOfListeners } from '../../config/listeners.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import { listenersOf, type ListenerKind } from '../../model/advertised-listeners.ts';
import { isEncrypted } from '../../model/security-protocol.ts';
import type { OperationContext } from './operation-context.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

interface SelfRequest {
  /** Name prefixes of the metrics to return. If empty, no metrics are returned. */
  readonly metrics: readonly string[];
}

export interface SelfDescription {
  readonly nodeId: NodeId;
  /** The version of Flotilla. */
  readonly version: string;
  readonly runtime: string;
  /** The broker's clock. */
  readonly timeMs: number;
  /** Why the broker is not ready. Empty if it is ready. */
  readonly notReady: readonly string[];
  readonly settings: readonly BrokerSetting[];
  /** The addresses that all brokers of the cluster advertise. */
  readonly addresses: readonly AdvertisedAddress[];
  /** In the text format of Prometheus. */
  readonly metrics: string;
}

interface BrokerSetting {
  readonly name: string;
  readonly value: string;
  readonly source: string;
}

export interface AdvertisedAddress {
  readonly nodeId: NodeId;
  readonly door: ListenerKind;
  readonly listener: string;
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
}

const METRICS_CHARACTERS_MAX = 4 * 1024 * 1024;

export const describeSelf = operation({
  name: 'describe-self',
  needs: 'describe-configs',
  // Each prefix is compared with every line of the metrics.
  entriesMax: 1000,
  request: requestIn(
    'describeSelf',
    ({ metrics }): SelfRequest => ({ metrics: metrics ?? [] }),
    ({ metrics }) => ({ metrics: [...metrics] }),
  ),
  answer: responseIn(
    'self',
    (self): SelfDescription => ({
      nodeId: nodeId(self.nodeId ?? 0),
      version: self.version ?? '',
      runtime: self.runtime ?? '',
      timeMs: self.timeMs ?? 0,
      notReady: self.notReady ?? [],
      settings: (self.settings ?? []).map(({ name, value, source }) => ({
        name: name ?? '',
        value: value ?? '',
        source: source ?? '',
      })),
      addresses: (self.addresses ?? []).map((address) => ({
        nodeId: nodeId(address.nodeId ?? 0),
        door: address.door === 'kafka' ? 'kafka' : 'http',
        listener: address.listener ?? '',
        host: address.host ?? '',
        port: address.port ?? 0,
        isEncrypted: address.isEncrypted ?? false,
      })),
      metrics: self.metrics ?? '',
    }),
    (self) => ({
      ...self,
      notReady: [...self.notReady],
      settings: [...self.settings],
      addresses: [...self.addresses],
    }),
  ),
  execute: async (broker, { metrics }) => {
    const { self, machineClock, program, describeSettings, readiness } = broker;
    const text = metrics.length === 0 ? '' : ((await program?.metricsText()) ?? '');
    return {
      nodeId: self,
      version: program?.version ?? '',
      runtime: program?.runtime ?? '',
      metrics: linesAbout(text, metrics),
      settings: describeSettings().map(({ name, value, source }) => ({ name, value, source })),
      notReady: readiness(),
      addresses: addressesOf(broker),
      timeMs: Math.floor(machineClock.now()),
    };
  },
});

/**
 * Returns the advertised addresses of all brokers. To decide whether another broker's listener is
 * encrypted, it looks at this broker's listener of the same name, and assumes that both use the
 * same protocol.
 */
function addressesOf({ config, image }: OperationContext): AdvertisedAddress[] {
  const gateways = ['http', 'kafka'] as const;
  return image().brokers.flatMap((broker) =>
    gateways.flatMap((door) => {
      const own = settingsOfListeners(config, door);
      return listenersOf(broker, door).map(({ name, host, port }) => {
        const protocol = own.find((one) => one.name === name)?.protocol ?? 'PLAINTEXT';
        const place = { nodeId: broker.nodeId, door, listener: name, host, port };
        return { ...place, isEncrypted: isEncrypted(protocol) };
      });
    }),
  );
}

function linesAbout(text: string, names: readonly string[]): string {
  const isWanted = (line: string) => names.some((name) => line.startsWith(name));
  let kept = '';
  for (const line of text.split('\n')) {
    if (!isWanted(line)) continue;
    if (kept.length + line.length >= METRICS_CHARACTERS_MAX) break;
    kept += `${line}\n`;
  }
  return kept;
}
