/**
 * Connects the client to an in-memory broker through the real gateway, without sockets.
 */
import { logLevel } from '../../../src/client/kafkajs-enums.ts';
import { contextOf, type ClientContext } from '../../../src/client/client-context.ts';
import { nodePlatform } from '../../../src/client/node/node-platform.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import type { KafkaConfig } from '../../../src/client/types/config.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { InProcessConnection } from '../../../src/gateway/in-process-connection.ts';
import { brokerWith, CLUSTER_ID, recordingLogger } from '../gateway/broker.ts';
import { sessionModules } from '../gateway/session-modules.ts';
import type { MemoryBroker } from './memory-broker.ts';

const URL = 'ws://memory:1';

export function kafkaOf(memory: MemoryBroker): KafkaConfig {
  const broker = brokerWith({
    describeCluster: async () => {
      const one = nodeId(1);
      return { clusterId: CLUSTER_ID, nodeId: one, controller: one, brokers: [] };
    },
    initProducerId: () => memory.initProducerId(),
    produce: (request) => memory.produce(request),
    fetch: (request) => memory.fetch(request),
    listOffsets: (request) => memory.listOffsets(request),
    describeTopics: (names) => memory.api().describeTopics(names),
  });
  const modules = sessionModules(broker, systemClock, recordingLogger());
  const createSocket = async (): Promise<Connection> => {
    const [near, far] = [makeEnd(), makeEnd()];
    near.join(far);
    far.join(near);
    new Session(modules, far);
    return near;
  };
  return { brokers: [URL], createSocket, logLevel: logLevel.NOTHING };
}

export function contextFor(memory: MemoryBroker): ClientContext {
  return contextOf(kafkaOf(memory), nodePlatform);
}

function makeEnd(): InProcessConnection {
  const remote = { host: 'memory', port: 1 };
  return new InProcessConnection({ node: 1, remote, isCut: () => false, gone: () => undefined });
}
