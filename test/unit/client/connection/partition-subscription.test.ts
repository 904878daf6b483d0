// Client subscriptions over a real gateway on a real port: their start, records and end, and what
// happens when they are closed or lose their connection.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connect } from '../../../../src/client/connection/node-connection.ts';
import type { FlotillaConnection } from '../../../../src/client/connection/open-connection.ts';
import type {
  SubscribeOptions,
  Subscription,
} from '../../../../src/client/connection/partition-subscription.ts';
import { systemClock } from '../../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../../src/gateway/http/server.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { recordingLogger, silentMeter, TOPIC_ID } from '../../gateway/broker.ts';
import { DEMO, LogBroker, offsetsOf } from '../../gateway/log-broker.ts';

let log: LogBroker;
let gateway: HttpGateway;
let client: FlotillaConnection;
const offsets: number[] = [];
const events: string[] = [];

beforeEach(async () => {
  offsets.length = 0;
  events.length = 0;
  log = new LogBroker(systemClock);
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: log.api,
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
  });
  client = await connect(`ws://127.0.0.1:${gateway.address.port}`);
});

afterEach(async () => {
  await client.close();
  await gateway.close();
});

function subscribe(options: Partial<SubscribeOptions> = {}): Subscription {
  return client.subscribe({
    ...DEMO,
    start: 'earliest',
    creditBytes: 1 << 20,
    creditRecords: 1000,
    onRecords: (batches, info) => {
      offsets.push(...offsetsOf(batches));
      if (info.continuity.kind !== 'contiguous') events.push(JSON.stringify(info.continuity));
    },
    onEnded: (error, nextOffset) => events.push(`${error.errorName} at ${nextOffset}`),
    ...options,
  });
}

describe('a subscription', () => {
  it('receives every record from its start offset, and receives more records when it adds flow control credit', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    expect(client.hello.features).toContain('subscriptions');
    expect(client.hello.limits.subscriptionsMax).toBe(10_000);
    const subscription = subscribe({ start: { offset: 2 }, creditRecords: 3 });
    expect(await subscription.started).toEqual({
      startOffset: 2,
      topicId: TOPIC_ID,
      continuity: { kind: 'contiguous' },
      highWatermark: 10,
      logStartOffset: 0,
      leaderEpoch: 1,
    });
    await expect.poll(() => offsets).toEqual([2, 3, 4]);
    subscription.addCredit(1, 100);
    await expect.poll(() => offsets).toEqual([2, 3, 4, 5, 6, 7, 8, 9]);
    log.append(2);
    await expect.poll(() => offsets.slice(8)).toEqual([10, 11]);
  });

  it("with an invalid start offset fails with the broker's error and never calls its callbacks", async () => {
    const subscription = subscribe({ start: { offset: 5 } });
    const error = await subscription.started.catch((cause: BrokerError) => cause);
    expect(error).toMatchObject({
      errorName: 'OFFSET_OUT_OF_RANGE',
      logRange: { startOffset: 0, endOffset: 0 },
    });
    const illegal = subscribe({ start: { offset: -2 } });
    await expect(illegal.started).rejects.toMatchObject({ errorName: 'INVALID_REQUEST' });
    await subscription.close();
    await illegal.close();
    expect(events).toEqual([]);
  });

  it('reports its actual start offset and the range of skipped offsets if the requested offset has been deleted', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    log.dropBefore(5);
    expect(await subscribe({ start: { offset: 2 } }).started).toMatchObject({
      startOffset: 5,
      continuity: { kind: 'gap', from: 2, to: 5 },
    });
  });

  it('delivers nothing after it is closed', async () => {
    const subscription = subscribe();
    await subscription.started;
    const closed = subscription.close();
    log.append();
    await closed;
    await client.describeCluster();
    subscription.addCredit(1, 1);
    await subscription.close();
    expect(offsets).toEqual([]);
    expect(events).toEqual([]);
  });

  it('delivers no records if it is closed before it has started', async () => {
    const subscription = subscribe();
    await subscription.close();
    log.append();
    await client.describeCluster();
    expect(offsets).toEqual([]);
  });

  it('is notified when records are deleted before it has read them, and ends with an error when its topic is deleted', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    const subscription = subscribe({ creditRecords: 2 });
    await expect.poll(() => offsets).toEqual([0, 1]);
    log.dropBefore(8);
    subscription.addCredit(1, 100);
    await expect.poll(() => offsets).toEqual([0, 1, 8, 9]);
    expect(events).toEqual(['{"kind":"gap","from":2,"to":8}']);
    log.hasTopic = false;
    log.wake();
    await expect.poll(() => events[1]).toBe('UNKNOWN_TOPIC_OR_PARTITION at 10');
  });

  it('calls onStalled while the partition has no leader, and calls onRecords with no records when a leader is back', async () => {
    let pushes = 0;
    const subscription = subscribe({
      onRecords: () => void (pushes += 1),
      onStalled: (error, stalledMs) => events.push(`${error.errorName} ${stalledMs >= 2000}`),
    });
    await subscription.started;
    log.fault = 'NOT_LEADER_OR_FOLLOWER';
    log.wake();
    await expect.poll(() => events).toEqual(['LEADER_NOT_AVAILABLE true']);
    log.fault = undefined;
    await expect.poll(() => pushes).toBe(1);
  });

  it('ends with NETWORK_EXCEPTION when its connection closes, and reports the next offset to read', async () => {
    log.append(3);
    const subscription = subscribe();
    await expect.poll(() => offsets).toEqual([0, 1, 2]);
    await gateway.close();
    await expect.poll(() => events).toEqual(['NETWORK_EXCEPTION at 3']);
    subscription.addCredit(1, 1);
    await subscription.close();
    await expect(subscribe().started).rejects.toMatchObject({ errorName: 'NETWORK_EXCEPTION' });
  });
});
