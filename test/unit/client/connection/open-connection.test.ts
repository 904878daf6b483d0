// Goal: listing more brokers adds no work for a slow client, and a timeout is reported as one.
// Method: three gateway sessions with a password login, in virtual time.
import { expect, it } from 'vitest';
import { Kafka } from '../../../../src/client/kafka.ts';
import { Session } from '../../../../src/gateway/ws/session.ts';
import type { Authentication } from '../../../../src/model/sasl-authentication-interfaces.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import { sleep } from '../../../../src/platform/timers.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { authenticationOf } from '../../../support/known-clients.ts';
import { settle } from '../../../support/settle.ts';
import { brokerWith, recordingLogger } from '../../gateway/broker.ts';
import { sessionModules } from '../../gateway/session-modules.ts';

// A client cannot load modules in virtual time.
await import('../../../../src/client/login/authenticator.ts');

const HOSTS = ['b1', 'b2', 'b3'];

interface Conditions {
  readonly socketMs?: number;
  readonly loginMs?: number;
  /** How late each of the client's timers fires. */
  readonly lagMs?: number;
  readonly isSilent?: boolean;
  readonly breaksFirstLogin?: boolean;
}

async function connect({ socketMs = 0, loginMs = 0, lagMs = 0, ...faults }: Conditions) {
  const simulation = new Simulation({ seed: 1, settle });
  const clock = simulation.clock('client');
  const counts = { sockets: 0, logins: 0 };
  const known = authenticationOf({ passwords: { alice: 'secret' } }, clock);
  for (const host of HOSTS) {
    await simulation.network.node(host).listen({ host, port: 80 }, (connection) => {
      const begin: Authentication['begin'] = (mechanism, client) => ({
        async answer(message) {
          counts.logins += 1;
          if (faults.breaksFirstLogin && counts.logins === 1) connection.close('broken');
          await sleep(clock, loginMs);
          return known.begin(mechanism, client)!.answer(message);
        },
      });
      const modules = sessionModules(brokerWith({}), clock, recordingLogger(), { helloMsMax: 1e5 });
      const login = { authentication: { ...known, begin }, isEncrypted: true };
      if (faults.isSilent) connection.handle({ frame: () => undefined, closed: () => undefined });
      else void new Session({ ...modules, ...login }, connection);
    });
  }
  const lagging: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    setTimer: (ms, fire) => clock.setTimer(ms + lagMs, fire),
  };
  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
  const kafka = new Kafka(
    { brokers: HOSTS.map((host) => `ws://${host}`), sasl, retry: { retries: 0 } },
    {
      clock: lagging,
      random: simulation.random('client'),
      logCreator: () => () => undefined,
      toBytes: (bytes) => Buffer.from(bytes),
      async createSocket(url, signal) {
        counts.sockets += 1;
        await sleep(clock, socketMs, signal);
        return simulation.network.node('client').connect({ host: new URL(url).host, port: 80 });
      },
    },
  );
  await simulation.run(kafka.admin().connect());
  return counts;
}

it('a slow login starts no attempt at another broker, and outlasts connectionTimeout', async () => {
  expect(await connect({ loginMs: 5000 })).toEqual({ sockets: 1, logins: 1 });
});

it('of several parallel attempts, only the first that gets a response logs in', async () => {
  expect(await connect({ socketMs: 600, loginMs: 600 })).toEqual({ sockets: 3, logins: 1 });
});

it('a client whose event loop is busy does not take its own delay for a silent broker', async () => {
  expect(await connect({ socketMs: 1800, lagMs: 300 })).toEqual({ sockets: 1, logins: 1 });
});

it('another broker is tried if the login breaks off', async () => {
  expect(await connect({ breaksFirstLogin: true })).toEqual({ sockets: 2, logins: 2 });
});

it.each([
  [{ socketMs: 60_000 }, /ws:\/\/b1: no response within 3000 ms \(connectionTimeout\)/],
  [{ isSilent: true }, /ws:\/\/b1: no response within 3000 ms \(connectionTimeout\)/],
  [{ loginMs: 60_000 }, /the login did not finish within 8000 ms/],
])('a timeout is reported as one (%o)', async (conditions, message) => {
  await expect(connect(conditions)).rejects.toThrow(message);
});
