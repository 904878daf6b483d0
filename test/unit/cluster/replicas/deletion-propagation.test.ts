// Goal: any failure to notify a broker of a deletion is logged and retried, and does not crash the
// process.
// Method: a host with one replica whose log start lies within a segment, and a simulated clock.
import { expect, it } from 'vitest';
import { DeletionPropagation } from '../../../../src/cluster/replicas/deletion-propagation.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, offset } from '../../../../src/model/ids.ts';
import type { Logger } from '../../../../src/platform/logger.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const PEER = nodeId(2);

it.each([
  ['an error response', new BrokerError('NOT_LEADER_OR_FOLLOWER'), 'debug'],
  ['an unexpected exception', new TypeError('a bug'), 'warn'],
])(
  'if notifying a peer of a record deletion fails with %s, the failure is logged and the notification is retried at the next periodic check',
  async (_, fault, level) => {
    const { simulation, clock } = simulatedWorld();
    const lines: string[] = [];
    const logger: Logger = {
      ...SILENT,
      debug: (event) => void lines.push(`debug ${event}`),
      warn: (event) => void lines.push(`warn ${event}`),
    };
    const id = { topicId: 'a', partition: 0 };
    const replica = { key: 'a-0', options: { id }, producers: { deletedBefore: offset(7) } };
    let asked = 0;
    const spread = new DeletionPropagation({
      clock,
      logger,
      host: {
        peers: { isConnected: () => true },
        allReplicas: () => [replica],
      } as never,
      image: () =>
        ({
          topicById: () => ({ name: 't', partitions: [[{ nodeId: PEER, directoryId: 'd' }]] }),
        }) as never,
      deleteThere: () => {
        asked += 1;
        return asked === 1 ? Promise.reject(fault) : Promise.resolve(offset(7));
      },
    });
    spread.start();
    spread.peerOpened(PEER);
    await simulation.run(sleep(clock, 3500));
    spread.stop();
    expect(asked).toBe(2);
    expect(lines).toEqual([`${level} deletion-not-told`]);
  },
);
