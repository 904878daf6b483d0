/** JSON over a bare WebSocket, at `/v1/topics/TOPIC/records`. */
import { installCodecs } from '../client/node/load-compression-codecs.ts';
import { StartPacer } from '../gateway/reading/start-pacer.ts';
import type { AcceptJsonSocket, JsonSocketModules } from '../gateway/ws/json-upgrade.ts';
import { DeliveryQueue } from '../platform/delivery-queue.ts';
import { JsonSocket } from './json-socket.ts';
import { SharedMemory } from './shared-memory.ts';
import { SliceCache } from './slice-cache.ts';

export function jsonSockets(modules: JsonSocketModules): AcceptJsonSocket {
  installCodecs();
  const { budget, clock } = modules;
  const memory = new SharedMemory(budget.bytesMax / 4, clock);
  const cache = new SliceCache(budget.bytesMax / 4, clock);
  const [acks, writerLookups] = [new DeliveryQueue(clock), new StartPacer(clock)];
  const shared = { ...modules, memory, cache, acks, writerLookups };
  return (upgrade) => new JsonSocket(shared, upgrade);
}
