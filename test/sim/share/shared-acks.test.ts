// Goal: a busy worker acknowledges slow jobs together, without delaying a lone job or holding one
// that another worker could take.
// Method: runs the public client API against simulated brokers, and watches the acknowledgements.
import { afterEach, expect, it, vi } from 'vitest';
import type { ShareRequest } from '../../../src/api/share/requests.ts';
import * as requests from '../../../src/client/share/send-request.ts';
import { type QueueWorld, withQueue } from '../../support/queue-world.ts';
import { numbered } from '../../support/share-stage.ts';

const never = (): Promise<void> => new Promise(() => undefined);

/** Collects the time of each request that has an acknowledgement of this type. */
function watch({ cluster }: QueueWorld, type: 'accept' | 'release'): number[] {
  const times: number[] = [];
  const { askShare } = requests;
  vi.spyOn(requests, 'askShare').mockImplementation((broker, request: ShareRequest) => {
    const all = request.kind === 'acknowledge' ? request.partitions : [];
    if (all.some((one) => one.acknowledgements.some(({ types }) => types.includes(type))))
      times.push(cluster.now);
    return askShare(broker, request as never);
  });
  return times;
}

afterEach(() => void vi.restoreAllMocks());

it('a busy worker acknowledges more than ten slow jobs with each request', () =>
  withQueue(async (world) => {
    const { cluster } = world;
    await world.send(...numbered(600));
    const accepts = watch(world, 'accept');
    await using worker = await world.worker({ concurrency: 100 });
    await worker.run(() => cluster.sleep(cluster.random.integer(30, 80)));
    await world.drained();
    expect(accepts.length).toBeGreaterThan(0);
    expect(accepts.length).toBeLessThan(60);
  }));

it.each([
  { what: 'the result of a lone job', others: 0, ending: 'return', delayMs: 0 },
  { what: 'an explicit ack', others: 20, ending: 'ack', delayMs: 0 },
  { what: 'a retry, which another worker may take,', others: 20, ending: 'retry', delayMs: 0 },
  { what: 'the result of a job among many', others: 20, ending: 'return', delayMs: 50 },
])('$what waits $delayMs ms for others', ({ others, ending, delayMs }) =>
  withQueue(async (world) => {
    const { cluster } = world;
    await world.send(...numbered(1 + others));
    const sent = watch(world, ending === 'retry' ? 'release' : 'accept');
    let endedMs = 0;
    const worker = await world.worker({ concurrency: 30 });
    await worker.run(async (job) => {
      await (job.offset === '0' && job.attempt === 1 ? cluster.sleep(500) : never());
      endedMs = cluster.now;
      if (ending === 'ack') await job.ack();
      if (ending === 'retry') void job.retry({ delay: 0 });
    });
    await cluster.until(() => sent.length > 0);
    expect(sent[0]! - endedMs).toBeCloseTo(delayMs, 0);
    await worker.stop({ graceMs: 0 });
  }),
);
