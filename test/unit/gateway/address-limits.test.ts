// Goal: one address cannot use up all connections of a listener, and other addresses are
// unaffected. Method: idle connections and a manual clock.
import { describe, expect, it } from 'vitest';
import { AddressLimits } from '../../../src/gateway/access/address-limits.ts';
import { byAddress } from '../../../src/gateway/kafka/advertised-brokers.ts';
import { KafkaSessions } from '../../../src/gateway/kafka/kafka-sessions.ts';
import { recordingLogger, silentMeter } from './broker.ts';
import { localBroker } from './kafka/session-world.ts';
import { ManualClock, RecordingConnection } from './recording-connection.ts';

describe('a client address', () => {
  it('has a limit on open connections that does not affect other addresses', () => {
    const limits = new AddressLimits(
      { connectionsPerAddressMax: 2, newConnectionsPerAddressMax: Infinity },
      new ManualClock(),
    );
    const leave = limits.enter('a');
    limits.enter('a');
    expect(limits.refusalOf('a')).toBe('There are 2 connections from your address, the maximum.');
    expect(limits.refusalOf('b')).toBeUndefined();
    leave();
    expect(limits.refusalOf('a')).toBeUndefined();
  });

  it('can open only a limited number of connections per second, even if it closes each one immediately', () => {
    const clock = new ManualClock();
    const limits = new AddressLimits(
      { connectionsPerAddressMax: Infinity, newConnectionsPerAddressMax: 3 },
      clock,
    );
    for (let i = 0; i < 3; i += 1) {
      expect(limits.refusalOf('a')).toBeUndefined();
      limits.enter('a')();
    }
    expect(limits.refusalOf('a')).toMatch(/^Your address opened 3 connections within a second/);
    expect(limits.refusalOf('b')).toBeUndefined();
    clock.pass(1000);
    expect(limits.refusalOf('a')).toBeUndefined();
  });
});

it('the Kafka listener rejects connections over the limit and logs this once', () => {
  const [clock, logger] = [new ManualClock(), recordingLogger()];
  const sessions = new KafkaSessions(
    {
      autoCreatesTopics: false,
      drainMs: 0,
      limits: { connectionsPerAddressMax: 2 },
    },
    { broker: localBroker(), clock, logger, meter: silentMeter },
  );
  const connections = Array.from({ length: 5 }, () => new RecordingConnection());
  const clientRoute = { nodeOf: byAddress('X'), listener: 'X' };
  for (const connection of connections) sessions.admit(connection, clientRoute);
  expect(connections.map(({ closes }) => closes.length)).toEqual([0, 0, 1, 1, 1]);
  expect(logger.warnings.map(({ fields }) => fields)).toMatchObject([
    { remote: 'client', reason: 'There are 2 connections from your address, the maximum.' },
  ]);
  connections[0]!.close('done');
  const next = new RecordingConnection();
  sessions.admit(next, clientRoute);
  expect(next.closes).toEqual([]);
});
