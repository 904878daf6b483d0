/**
 * An application that sends single records and waits for 256 of them at a time, each system with its own client. Flotilla syncs
 * every record; NATS does when it is asked to.
 */
import { javascriptProducer } from '../loads/javascript-client.ts';
import { natsPublisher } from '../loads/nats-publisher.ts';
import { atLeast, on, type Chapter, type Goal, type Row, type System } from '../run/row.ts';
import { flotilla } from '../systems/flotilla.ts';
import { nats, natsSynced, type NatsPlace } from '../systems/nats.ts';

const IN_FLIGHT = 256;

function windowRow(name: string, kibibytes: number, peer: System<NatsPlace>, goal: Goal): Row {
  const title = `${kibibytes} KiB records, ${IN_FLIGHT} in flight, own clients`;
  const window = { recordBytes: kibibytes * 1024, inFlight: IN_FLIGHT };
  const shape = { ...window, recordsEach: 1 };
  const ours = on(flotilla, javascriptProducer('flotilla', title, shape));
  const theirs = on(peer, natsPublisher({ ...window, name: title }));
  return { name, title, figure: 'recordsPerSecond', ours, theirs, goal };
}

export const NATS: Chapter = [
  { ...windowRow('nats-1k', 1, nats, atLeast(1.2)), isHeadline: true },
  windowRow('nats-1k-synced', 1, natsSynced, atLeast(2)),
  windowRow('nats-16k', 16, nats, atLeast(1.5)),
  windowRow('nats-16k-synced', 16, natsSynced, atLeast(1.5)),
];
