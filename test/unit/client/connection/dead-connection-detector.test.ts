// Goal: a client detects a broker that disappears without closing the connection, and never treats
// a live broker as dead.
// Method: the test controls the clock, and the responses on a fake connection.
import { beforeEach, describe, expect, it } from 'vitest';
import { BrokerClient } from '../../../../src/client/connection/broker-client.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import type { Connection, ConnectionHandlers } from '../../../../src/platform/network.ts';
import {
  decodeClientFrame,
  encodeResponse,
  type ClientFrame,
} from '../../../../src/protocol/client-frame.ts';
import { CLUSTER_ID } from '../../gateway/broker.ts';
import { ManualClock, settle } from '../../gateway/recording-connection.ts';

/** The broker's end of the connection. It responds to `describeCluster` while `isAlive` is true. */
class FakeBrokerConnection implements Connection {
  readonly remote = { host: 'broker', port: 1 };
  readonly bufferedBytes = 0;
  readonly showsOnlyFrames = true;
  isAlive = true;
  /** True while partial messages are being sent or received. */
  isMoving = false;
  asked = 0;
  lastRequest: ClientFrame | undefined;
  closeReason: string | undefined;
  handlers: ConnectionHandlers | undefined;

  handle(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
  }

  send(chunks: readonly Uint8Array[]): boolean {
    this.lastRequest = decodeClientFrame(Buffer.concat(chunks));
    const { correlationId } = this.lastRequest;
    this.asked += 1;
    const answer = { describeCluster: { clusterId: CLUSTER_ID, nodeId: 1 } };
    if (this.isAlive) this.say(encodeResponse(correlationId, answer));
    return true;
  }

  hasMoved(): boolean {
    return this.isMoving;
  }

  say(chunks: readonly Uint8Array[]): void {
    this.handlers!.frame(Buffer.concat(chunks));
  }

  pause(): void {}
  resume(): void {}

  close(reason: string): void {
    this.closeReason = reason;
  }
}

let clock: ManualClock;
let broker: FakeBrokerConnection;
let client: BrokerClient;

beforeEach(() => {
  clock = new ManualClock();
  broker = new FakeBrokerConnection();
  client = new BrokerClient(broker, clock, {
    clientName: 'test',
    requestTimeoutMs: 30_000,
    silenceMsMax: 20_000,
  });
});

async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 1000) {
    clock.pass(1000);
    await settle();
  }
}

describe('a silent broker', () => {
  it('is sent probe requests, and its connection stays open if it responds to them', async () => {
    await pass(300_000);
    expect(broker.asked).toBeGreaterThan(10);
    expect(broker.asked).toBeLessThan(16);
    expect(broker.closeReason).toBeUndefined();
  });

  it('is disconnected after 30 s without a response, and pending requests fail with NETWORK_EXCEPTION', async () => {
    broker.isAlive = false;
    const place = { topic: 'demo', partition: 0, offset: 0 };
    const pending = client.fetch({ ...place, bytesMin: 1, bytesMax: 1, waitMsMax: 60_000 });
    const failure = pending.catch((error: BrokerError) => error.errorName);
    await pass(29_000);
    expect(broker.closeReason).toBeUndefined();
    await pass(1000);
    expect(broker.closeReason).toBe('no response for 30000 ms');
    expect(await failure).toBe('NETWORK_EXCEPTION');
    expect(await client.closed).toBe('no response for 30000 ms');
    expect(clock.pendingTimers).toBe(0);
  });

  it('is not probed as long as it sends pings', async () => {
    broker.isAlive = false;
    for (let i = 0; i < 20; i += 1) {
      await pass(15_000);
      broker.handlers!.alive!();
    }
    expect(broker.asked).toBe(0);
    expect(broker.closeReason).toBeUndefined();
  });

  it('is not disconnected while parts of a message keep arriving, and is disconnected after they stop', async () => {
    broker.isAlive = false;
    broker.isMoving = true;
    await pass(600_000);
    expect(broker.closeReason).toBeUndefined();
    broker.isMoving = false;
    await pass(50_000);
    expect(broker.closeReason).toBe('no response for 30000 ms');
  });

  it('is given extra time to respond if it has announced that a large message is on its way', async () => {
    broker.isAlive = false;
    broker.say(encodeResponse(0, { onTheWay: { bytes: 1_000_000 } }));
    await pass(125_000 + 29_000);
    expect(broker.closeReason).toBeUndefined();
    await pass(1000);
    expect(broker.closeReason).toBe('no response for 30000 ms');
  });

  it("is asked to announce each large message in advance if the client's socket cannot report partly received messages", () => {
    void client.sendHello('0').catch(() => undefined);
    expect(broker.lastRequest?.hello).toMatchObject({ tellOnTheWay: true });
  });

  it("is probed rather than disconnected when the client's machine wakes from sleep", async () => {
    clock.pass(3_600_000);
    await settle();
    expect(broker.asked).toBe(1);
    await pass(10_000);
    expect(broker.closeReason).toBeUndefined();
  });
});

describe('a notice that the broker is draining', () => {
  it('is delivered exactly once to each registered onDraining callback, including one that is added after the notice', () => {
    const markAlive: string[] = [];
    client.onDraining((ms) => markAlive.push(`first ${ms}`));
    const forget = client.onDraining(() => markAlive.push('second'));
    forget();
    broker.say(encodeResponse(0, { draining: { withinMs: 700 } }));
    broker.say(encodeResponse(0, { draining: { withinMs: 700 } }));
    client.onDraining((ms) => markAlive.push(`late ${ms}`));
    expect(markAlive).toEqual(['first 700', 'late 700']);
  });
});
