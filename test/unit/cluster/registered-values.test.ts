// Goal: the archive follows a setting only if most machines have registered it.
// Method: five brokers on three machines, of which some run a version that lacks it.
import { expect, test } from 'vitest';
import { registeredValues } from '../../../src/cluster/cluster-defaults.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { nodeId } from '../../../src/model/ids.ts';

const DELAY = 'remote.delete.delay.ms';
const config = resolveBrokerConfig([{ origin: 'test', settings: { [DELAY]: 9000 } }]);

function valuesWithout(older: readonly number[]): string[] | undefined {
  const brokers = ['a', 'a', 'a', 'b', 'c'].map((rack, at) => ({
    nodeId: nodeId(at + 1),
    host: rack,
    rack,
    defaults: older.includes(at + 1) ? {} : { [DELAY]: `${at + 1}` },
  }));
  return registeredValues(brokers, { self: nodeId(2), config }, DELAY);
}

test('the brokers of one machine are no majority', () => {
  expect(valuesWithout([4, 5])).toBeUndefined();
});

test('every registered value counts, and this broker knows its own', () => {
  expect(valuesWithout([2, 4])).toEqual(['1', '9000', '3', '5']);
});
