// Like quick.test.ts, for the programs that wait for timeouts. kafkajs takes five seconds to set offsets.
import { describe } from 'vitest';
import { ADMIN } from './admin.cases.ts';
import { compare } from './compare.ts';
import { OFFSETS } from './offsets.cases.ts';
import { OUTAGES } from './outages.cases.ts';
import { REBALANCES } from './rebalances.cases.ts';

describe('on one broker', () => compare([...OFFSETS, ...ADMIN, ...REBALANCES]));
describe('on a broker of its own', () => compare(OUTAGES, { isIsolated: true }));
