// Goal: the command watches the broker whose plan the user has confirmed, and gives up no last copy
// unless the user names its broker.
// Method: scripted brokers.
import { Command } from 'commander';
import { expect, it, vi } from 'vitest';
import type { RecoveryRequest } from '../../../src/api/recovery-plan.ts';
import { registerRecover } from '../../../src/cli/commands/cluster-recover.ts';
import * as connections from '../../../src/cli/connect/connect-to-cluster.ts';
import * as stdout from '../../../src/cli/output/stdout.ts';
import * as nodeConnections from '../../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../../src/model/errors.ts';

const REPLACEMENT = 'ws://replacement.invalid';
const SURVIVOR = 'ws://survivor.invalid';
const ORDERS = { topic: 'orders', partition: 0, broker: 3, endOffset: 5 };
const PARTIAL = { ...ORDERS, broker: 4, isPartial: true };
const PLAN = { survivors: [3], lost: [1, 2], partitions: [ORDERS], partitionCount: 1 };
const DONE = { ...PLAN, partitions: [], partitionCount: 0, recovered: [], isUnfinished: false };

type Respond = (url: string, lost: readonly number[] | undefined, archiveWaitMs?: number) => object;

async function recover(
  isUp: (url: string) => boolean,
  respond: Respond,
  ...options: string[]
): Promise<void> {
  using writeOutput = vi.spyOn(stdout, 'writeOutput').mockResolvedValue();
  const connect = async (urls: readonly string[]) => {
    const url = urls.find(isUp);
    if (url === undefined) throw new Error('connect ECONNREFUSED');
    return {
      url,
      ask: async (_: unknown, { lost, archiveWaitMs }: RecoveryRequest) =>
        respond(url, lost, archiveWaitMs),
      describeCluster: async () => ({ nodeId: url === SURVIVOR ? 3 : 4, brokers: [] }),
      closed: new Promise(() => undefined),
      close: async () => undefined,
    } as never;
  };
  using _withLogin = vi.spyOn(connections, 'connectToCluster').mockImplementation(connect);
  using _withoutLogin = vi.spyOn(nodeConnections, 'connectAny').mockImplementation(connect);
  const cluster = new Command();
  registerRecover(cluster);
  const words = ['recover', '--yes', '--broker', `${REPLACEMENT},${SURVIVOR}`, ...options];
  await cluster.parseAsync(words, { from: 'user' });
  expect(writeOutput).toHaveBeenLastCalledWith(expect.stringContaining('Recovered'));
}

it('repeats a step on the survivor, although a replacement responds by then', async () => {
  let hasJoined = false;
  await recover(
    (url) => hasJoined || url === SURVIVOR,
    (url, lost) => {
      if (url === REPLACEMENT) throw new BrokerError('UNSUPPORTED_VERSION');
      if (lost === undefined) return PLAN;
      if (hasJoined) return DONE;
      hasJoined = true;
      throw new BrokerError('REQUEST_TIMED_OUT', 'Broker 4 cannot be reached either.');
    },
  );
});

const contactsOf = (...ids: number[]) =>
  ids.map((nodeId) => ({ nodeId, host: 'lost.invalid', httpPort: 80 }));

it.each([
  ['a survivor of the last recovery', { lost: [1, 2, 3], fenced: [1, 2], contacts: contactsOf(3) }],
  [
    'the source of a copy',
    { lost: [1, 2, 3], contacts: contactsOf(1, 2, 3), partitions: [PARTIAL] },
  ],
])('gives up %s only if --lost names it', async (_, differences) => {
  const confirmed: unknown[] = [];
  const respond: Respond = (_url, lost) => {
    if (lost !== undefined) confirmed.push(lost);
    return lost === undefined ? { ...PLAN, ...differences } : DONE;
  };
  const isUp = (url: string): boolean => url === REPLACEMENT;
  await expect(recover(isUp, respond)).rejects.toThrow('nothing was changed');
  await expect(recover(isUp, respond, '--lost', '1,2')).rejects.toThrow('Broker 3 cannot');
  expect(confirmed).toEqual([]);
  await recover(isUp, respond, '--lost', '1,2,3');
  expect(confirmed).toEqual([[1, 2, 3]]);
});

it('passes --archive-wait on once, and says what the survivor waits for and went without', async () => {
  using printNotice = vi.spyOn(stdout, 'printNotice').mockReturnValue();
  const idle = { broker: 3, waitMs: 90_000, imports: 0 };
  const stall = { leftMs: 60_000, reason: 'no route' };
  const waiting = { ...DONE, isUnfinished: true, archives: [{ ...idle, imports: 1, stall }] };
  const skipped = { count: 13, reason: 'no route' };
  const plans = [waiting, waiting, { ...DONE, archives: [{ ...idle, skipped }] }];
  const sent: unknown[] = [];
  const respond: Respond = (_url, lost, archiveWaitMs) =>
    lost === undefined
      ? { ...PLAN, survivors: [3, 4], archives: [idle] }
      : plans[sent.push(archiveWaitMs) - 1]!;
  await recover((url) => url === SURVIVOR, respond, '--archive-wait', '2m');
  expect(sent).toEqual([120_000, undefined, undefined]);
  expect(printNotice.mock.calls.flat()).toEqual([
    expect.stringContaining('--archive-wait has no effect on broker 4'),
    expect.stringMatching(/Broker 3 waits for the archive.* in 60 s: no route.*--archive-wait 0/),
    expect.stringContaining('13 partitions without the archive: no route'),
  ]);
});
