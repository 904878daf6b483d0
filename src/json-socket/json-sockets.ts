/** JSON over a bare WebSocket, at `/v1/topics/TOPIC/records`. */
import { installCodecs } from '../client/node/load-compression-codecs.ts';
import type { AcceptJsonSocket, JsonSocketModules } from '../gateway/ws/json-upgrade.ts';
import { JsonSocket } from './json-socket.ts';
import { SharedMemory } from './shared-memory.ts';

export function jsonSockets(modules: JsonSocketModules): AcceptJsonSocket {
  installCodecs();
  const memory = new SharedMemory(modules.budget, modules.clock);
  return (upgrade) => new JsonSocket(modules, memory, upgrade);
}
