/** `flotilla/client` beside the other clients for Node, all on a cluster of Flotilla. */
import { javascriptConsumer, javascriptProducer } from '../loads/javascript-client.ts';
import { atLeast, atMost, on, type Chapter, type Contender, type Row } from '../run/row.ts';
import { flotilla } from '../systems/flotilla.ts';

const PEERS = { kafkajs: 'kafkajs', platformatic: '@platformatic/kafka' } as const;
const GOALS = { kafkajs: atLeast(2), platformatic: atLeast(1) } as const;

type Peer = keyof typeof PEERS;

function produceBy(library: 'flotilla' | Peer, shown: string): Contender {
  return on(flotilla, javascriptProducer(library, `${shown} produces`));
}

function readBy(library: 'flotilla' | Peer, shown: string): Contender {
  return on(flotilla, javascriptConsumer(library, `${shown} reads`));
}

function beside(peer: Peer): Row[] {
  const shown = PEERS[peer];
  const common = { figure: 'recordsPerSecond', goal: GOALS[peer], peer: shown } as const;
  return [
    {
      ...{ ...common, name: `client-produce-${peer}`, title: '`flotilla/client` produces' },
      ...{ ours: produceBy('flotilla', 'flotilla/client'), theirs: produceBy(peer, shown) },
    },
    {
      ...{ ...common, name: `client-read-${peer}`, title: '`flotilla/client` reads' },
      ...{ ours: readBy('flotilla', 'flotilla/client'), theirs: readBy(peer, shown) },
    },
  ];
}

/** The clients mostly wait for the brokers, so what a record costs them says more than their speed. */
function cpuOf(row: Row): Row {
  const verb = row.name.includes('produce') ? 'produces' : 'reads';
  return {
    ...{ ...row, name: `${row.name}-cpu`, figure: 'clientCpuMicrosPerRecord', goal: atMost(0.5) },
    title: `CPU of \`flotilla/client\` for a record that it ${verb}`,
  };
}

const SPEEDS = [...beside('kafkajs'), ...beside('platformatic')];

export const CLIENTS: Chapter = [...SPEEDS, ...SPEEDS.map(cpuOf)];
