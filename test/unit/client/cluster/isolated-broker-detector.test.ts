// Tests when a client switches away from a broker that responds but is cut off from its cluster.
// Method: feeds in responses with their times, one by one.
import { expect, it } from 'vitest';
import { IsolatedBrokerDetector } from '../../../../src/client/cluster/isolated-broker-detector.ts';
import { KafkaJSConnectionError } from '../../../../src/client/errors.ts';
import { protocolError } from '../../../../src/client/error-mapping.ts';
import type { ErrorName } from '../../../../src/model/errors.ts';

const failed = (brokerHealth: IsolatedBrokerDetector, name: ErrorName, startedMs: number): void =>
  brokerHealth.failed(protocolError(name), { startedMs });

it('the client considers a broker unhealthy if it reports no leader for longer than an election takes', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  failed(brokerHealth, 'LEADER_NOT_AVAILABLE', 100);
  failed(brokerHealth, 'COORDINATOR_NOT_AVAILABLE', 900);
  expect(brokerHealth.isLost(2099)).toBe(false);
  expect(brokerHealth.isLost(2100)).toBe(true);
});

it('when a write times out, the client considers the broker to have been failing since that write was sent', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  failed(brokerHealth, 'REQUEST_TIMED_OUT', 0);
  expect(brokerHealth.isLost(30_000)).toBe(true);
});

it("a broker's failure state is cleared by a successful Produce request, but not by a successful Metadata request", () => {
  const brokerHealth = new IsolatedBrokerDetector();
  failed(brokerHealth, 'LEADER_NOT_AVAILABLE', 0);
  brokerHealth.succeeded('Metadata');
  expect(brokerHealth.isLost(5000)).toBe(true);
  brokerHealth.succeeded('Produce');
  expect(brokerHealth.isLost(5000)).toBe(false);
});

it('the client does not consider a broker isolated from the cluster because of unrelated errors, such as an unknown topic or a closed connection', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  failed(brokerHealth, 'UNKNOWN_TOPIC_OR_PARTITION', 0);
  failed(brokerHealth, 'NOT_ENOUGH_REPLICAS', 0);
  brokerHealth.failed(new KafkaJSConnectionError('gone', {}), { startedMs: 0 });
  expect(brokerHealth.isLost(60_000)).toBe(false);
});

const PARTITION = 't/0';
const OTHER = 't/1';

it('the client still considers its broker isolated after a request succeeds for a partition other than the one that failed', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  brokerHealth.failed(protocolError('LEADER_NOT_AVAILABLE'), { startedMs: 0, about: PARTITION });
  brokerHealth.succeeded('Produce', OTHER);
  expect(brokerHealth.isLost(2000)).toBe(true);
  brokerHealth.succeeded('Produce', PARTITION);
  expect(brokerHealth.isLost(2000)).toBe(false);
});

it('the delay before the client switches brokers doubles with each broker tried, until a request succeeds', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  const failing = (startedMs: number): void =>
    brokerHealth.failed(protocolError('LEADER_NOT_AVAILABLE'), { startedMs, about: PARTITION });
  failing(0);
  brokerHealth.left(2000);
  brokerHealth.moved();
  failing(3000);
  expect([brokerHealth.isLost(6999), brokerHealth.isLost(7000)]).toEqual([false, true]);
  brokerHealth.succeeded('Produce', OTHER);
  expect(brokerHealth.isLost(7000)).toBe(true);
  brokerHealth.succeeded('Produce', PARTITION);
  failing(10_000);
  expect([brokerHealth.isLost(11_999), brokerHealth.isLost(12_000)]).toEqual([false, true]);
});

it('after the client switches brokers, failed requests to the old broker do not count against the new one', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  let timesLeft = 0;
  for (let partition = 0; partition < 5; partition += 1) {
    const asked = { startedMs: 0, about: `t/${partition}` };
    brokerHealth.failed(protocolError('REQUEST_TIMED_OUT'), asked);
    if (!brokerHealth.isLost(30_000)) continue;
    brokerHealth.left(30_000);
    timesLeft += 1;
  }
  brokerHealth.moved();
  expect(timesLeft).toBe(1);
  failed(brokerHealth, 'LEADER_NOT_AVAILABLE', 30_000);
  expect([brokerHealth.isLost(33_999), brokerHealth.isLost(34_000)]).toEqual([false, true]);
});

it('the backoff between broker switches is reset if the client has no failures for a minute after a switch', () => {
  const brokerHealth = new IsolatedBrokerDetector();
  const failing = (about: string, startedMs: number): void =>
    brokerHealth.failed(protocolError('LEADER_NOT_AVAILABLE'), { startedMs, about });
  failing(PARTITION, 0);
  brokerHealth.left(2000);
  brokerHealth.moved();
  failing(OTHER, 61_999);
  expect(brokerHealth.isLost(64_000)).toBe(false);
  brokerHealth.succeeded('Produce', OTHER);
  failing(OTHER, 62_000);
  expect([brokerHealth.isLost(63_999), brokerHealth.isLost(64_000)]).toEqual([false, true]);
  brokerHealth.left(64_000);
  brokerHealth.moved();
  failing(OTHER, 65_000);
  expect([brokerHealth.isLost(68_999), brokerHealth.isLost(69_000)]).toEqual([false, true]);
});
