// Goal: the broker whose plan the user has confirmed runs the whole recovery.
// Method: scripted brokers. A replacement joins after the first step, and has no metadata yet.
import { Command } from 'commander';
import { expect, it, vi } from 'vitest';
import { registerRecover } from '../../../src/cli/commands/cluster-recover.ts';
import * as stdout from '../../../src/cli/output/stdout.ts';
import * as connections from '../../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../../src/model/errors.ts';

const REPLACEMENT = 'ws://replacement.invalid';
const SURVIVOR = 'ws://survivor.invalid';
const ORDERS = { topic: 'orders', partition: 0, broker: 3, endOffset: 5 };
const PLAN = { survivors: [3], lost: [1, 2], partitions: [ORDERS], partitionCount: 1 };

it('repeats a step on the survivor, although a replacement responds by then', async () => {
  let hasJoined = false;
  const respond = (url: string, isStep: boolean) => {
    if (url === REPLACEMENT) throw new BrokerError('UNSUPPORTED_VERSION');
    if (!isStep) return PLAN;
    if (hasJoined) return { ...PLAN, partitions: [], partitionCount: 0, isUnfinished: false };
    hasJoined = true;
    throw new BrokerError('REQUEST_TIMED_OUT', 'Broker 4 cannot be reached either.');
  };
  using writeOutput = vi.spyOn(stdout, 'writeOutput').mockResolvedValue();
  using _ = vi.spyOn(connections, 'connectAny').mockImplementation(async (urls) => {
    const url = urls.find((one) => hasJoined || one === SURVIVOR);
    if (url === undefined) throw new Error('connect ECONNREFUSED');
    return {
      url,
      ask: async (_: unknown, request: object) => respond(url, 'lost' in request),
      describeCluster: async () => ({ nodeId: url === SURVIVOR ? 3 : 4, brokers: [] }),
      closed: new Promise(() => undefined),
      close: async () => undefined,
    } as never;
  });
  const cluster = new Command();
  registerRecover(cluster);
  const words = ['recover', '--yes', '--broker', `${REPLACEMENT},${SURVIVOR}`];
  await cluster.parseAsync(words, { from: 'user' });
  expect(writeOutput).toHaveBeenLastCalledWith(expect.stringContaining('Recovered'));
});
