/**
 * Network faults, injected by the proxies (link.ts) or by dropping packets in the kernel
 * (namespaces.ts).
 */
import type { Direction, Link } from '../link.ts';
import { anyOf, shuffled, type Fault, type Turn } from './fault.ts';

const SLOW_MS = { least: 5, most: 400 };
const TEAR_EVERY_MS = { least: 300, most: 1200 };

/**
 * Returns a function that removes all faults from the links. If `isLost` is true, it first resets
 * the connections, so the data in flight is lost. Otherwise that data arrives late.
 */
function healing(links: readonly Link[], isLost: boolean): () => void {
  return () => {
    if (isLost) for (const link of links) link.cut();
    for (const link of links) link.heal();
  };
}

const fate = (isLost: boolean): string => (isLost ? 'lost' : 'late');

export const delay: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: ({ world: { network }, random }) => {
    const least = random.integer(0, SLOW_MS.least * 10);
    const most = least + random.integer(SLOW_MS.least, SLOW_MS.most);
    const links = network.links();
    for (const link of links) link.delay(least, most);
    return {
      text: `${least} to ${most} ms of latency between brokers`,
      end: healing(links, false),
    };
  },
};

/** Repeatedly resets connections while data sent on the old ones is still in flight. */
export const reorder: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: ({ world: { network }, random }) => {
    const links = network.links();
    for (const link of links) link.delay(0, SLOW_MS.most);
    const everyMs = random.integer(TEAR_EVERY_MS.least, TEAR_EVERY_MS.most);
    const timer = setInterval(() => anyOf(random, links).tear(), everyMs);
    const heal = healing(links, false);
    return {
      text: `0 to ${SLOW_MS.most} ms of latency between brokers, and a connection is cut every ${everyMs} ms`,
      end: () => {
        clearInterval(timer);
        heal();
      },
    };
  },
};

export const oneWay: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: ({ world: { network, fleet }, random }) => {
    const [from, to] = shuffled(random, fleet.nodeIds);
    const link = network.between(from!, to!);
    link.hold(from! < to! ? 'there' : 'back');
    const isLost = random.chance(0.5);
    return {
      text: `traffic from ${from} to ${to} is blocked (${fate(isLost)} in the end)`,
      end: healing([link], isLost),
    };
  },
};

/** Two brokers cannot reach each other, but the third reaches both. */
export const partialPartition: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: ({ world: { network, fleet }, random }) => {
    const [a, b] = shuffled(random, fleet.nodeIds);
    const link = network.between(a!, b!);
    link.hold('there', 'back');
    const isLost = random.chance(0.5);
    return {
      text: `network partition between ${a} and ${b} (${fate(isLost)})`,
      end: healing([link], isLost),
    };
  },
};

export const isolate: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: async ({ world: { network, fleet, topics }, random }) => {
    const victim = await fleet.pickVictim(random, topics);
    const links = network.links(victim);
    for (const link of links) link.hold('there', 'back');
    const isLost = random.chance(0.5);
    return { text: `broker ${victim} is isolated (${fate(isLost)})`, end: healing(links, isLost) };
  },
};

export const fullPartition: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: ({ world: { network }, random }) => {
    const links = network.links();
    for (const link of links) link.hold('there', 'back');
    const isLost = random.chance(0.5);
    return { text: `every broker is isolated (${fate(isLost)})`, end: healing(links, isLost) };
  },
};

/** A broker's clients cannot reach it, get no responses, or are repeatedly disconnected. */
export const clients: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: async ({ world: { network, fleet, topics }, random }) => {
    const victim = await fleet.pickVictim(random, topics);
    const link = network.clientsOf(victim);
    const ways = anyOf<readonly Direction[]>(random, [['there'], ['back'], ['there', 'back']]);
    link.hold(...ways);
    return {
      text: `clients of broker ${victim} cut off (${ways.join(' and ')})`,
      end: healing([link], true),
    };
  },
};

export const namespaceDown: Fault = {
  needs: ['root', 'ip', 'nsenter'],
  goesWithOthers: true,
  begin: async ({ world: { namespaces, fleet, topics }, random }) => {
    const victim = await fleet.pickVictim(random, topics);
    namespaces!.down(victim);
    return { text: `interface of broker ${victim} down`, end: () => namespaces!.up(victim) };
  },
};

function dropping({ world, random }: Turn, ways: readonly Direction[]) {
  const { fleet, cluster, namespaces } = world;
  const two = shuffled(random, fleet.nodeIds).slice(0, 2);
  // The broker with the lower id (`a`) opens the connection, so drop the traffic between `a` and
  // the peer port of `b`.
  const [a, b] = two.sort((one, other) => one - other);
  namespaces!.drop(a!, cluster.place(b!).peerPort, ways);
  return {
    text: `packets between ${a} and ${b} dropped (${ways.join(' and ')})`,
    end: () => namespaces!.pass(a!),
  };
}

export const namespacePartition: Fault = {
  needs: ['root', 'ip', 'nsenter', 'nft'],
  goesWithOthers: true,
  begin: (turn) => dropping(turn, ['there', 'back']),
};

export const namespaceOneWay: Fault = {
  needs: ['root', 'ip', 'nsenter', 'nft'],
  goesWithOthers: true,
  begin: (turn) => dropping(turn, [anyOf<Direction>(turn.random, ['there', 'back'])]),
};
