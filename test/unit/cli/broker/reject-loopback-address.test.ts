// Goal: a new broker does not advertise a loopback address to brokers on other machines.
// Method: calls the address check with different addresses for the new broker and the existing
// brokers.
import { expect, test } from 'vitest';
import { refuseLocalAddress } from '../../../../src/cli/broker/join-cluster.ts';

const FAR = [{ host: 'localhost' }, { host: '10.0.0.1' }];

function refusal(advertisedHost: string | undefined, host: string, brokers = FAR): string {
  try {
    refuseLocalAddress({ advertisedHost }, host, brokers);
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

test('a broker does not join a cluster on other machines if its advertised address defaults to a loopback address', () => {
  const sentence =
    'The brokers of this cluster are on other machines, such as 10.0.0.1, and would be told that this one is at localhost.';
  expect(refusal(undefined, 'localhost')).toContain(sentence);
  expect(refusal(undefined, '127.0.0.1')).not.toBe('');
});

test('a broker can join if it advertises a non-loopback address, if its address is set explicitly, or if the cluster uses loopback too', () => {
  expect(refusal(undefined, '10.0.0.4')).toBe('');
  expect(refusal('localhost', 'localhost')).toBe('');
  expect(refusal(undefined, '127.0.0.1', [{ host: '127.0.0.1' }])).toBe('');
});
