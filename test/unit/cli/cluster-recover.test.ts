// Goal: the broker whose plan the user has confirmed runs the whole recovery, and gives up no
// replacement.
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
const DONE = { ...PLAN, partitions: [], partitionCount: 0, isUnfinished: false };

type Respond = (url: string, lost: readonly number[] | undefined) => object;

async function recover(isUp: (url: string) => boolean, respond: Respond): Promise<void> {
  using writeOutput = vi.spyOn(stdout, 'writeOutput').mockResolvedValue();
  using _ = vi.spyOn(connections, 'connectAny').mockImplementation(async (urls) => {
    const url = urls.find(isUp);
    if (url === undefined) throw new Error('connect ECONNREFUSED');
    return {
      url,
      ask: async (_: unknown, { lost }: { lost?: number[] }) => respond(url, lost),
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

it.each([
  { connectsAtMs: 20_000, isUnfinished: true, expected: [1, 2] },
  { connectsAtMs: Infinity, isUnfinished: true, expected: [1, 2, 4] },
  { connectsAtMs: 20_000, isUnfinished: false, expected: [1, 2, 4] },
])(
  'gives up $expected if broker 4 connects after $connectsAtMs ms (repeated: $isUnfinished)',
  async ({ connectsAtMs, isUnfinished, expected }) => {
    let nowMs = 0;
    using _clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    using notice = vi.spyOn(stdout, 'printNotice').mockReturnValue();
    const contacts = [{ nodeId: 4, host: 'replacement.invalid', httpPort: 80 }];
    const confirmed: unknown[] = [];
    await recover(
      (url) => url === SURVIVOR,
      (_, lost) => {
        if (lost !== undefined) {
          confirmed.push(lost);
          return DONE;
        }
        nowMs += 10_000;
        return {
          ...PLAN,
          isUnfinished,
          ...(nowMs < connectsAtMs && { lost: [1, 2, 4], contacts }),
        };
      },
    );
    expect(confirmed).toEqual([expected]);
    expect(notice).toHaveBeenCalledTimes(isUnfinished ? 1 : 0);
  },
);

it('does not wait at a replacement for the brokers that a survivor has fenced', async () => {
  using notice = vi.spyOn(stdout, 'printNotice').mockReturnValue();
  const contacts = PLAN.lost.map((nodeId) => ({ nodeId, host: 'lost.invalid', httpPort: 80 }));
  const plan = { ...PLAN, isUnfinished: true, contacts, fenced: PLAN.lost };
  await recover(
    (url) => url === REPLACEMENT,
    (_, lost) => (lost === undefined ? plan : DONE),
  );
  expect(notice).not.toHaveBeenCalled();
});
