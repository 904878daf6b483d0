// Goal: the simulated Clock behaves like the real one. Method: run one suite against both.
import { describe } from 'vitest';
import { systemClock } from '../../src/client/system-clock.ts';
import { realWorld, simulatedWorld } from '../support/worlds.ts';
import { clockCases } from './clock.cases.ts';

describe('NodeClock', () => clockCases(realWorld));
describe('the clock of the client', () =>
  clockCases(() => ({ ...realWorld(), clock: systemClock })));
describe('SimClock', () => clockCases(simulatedWorld));
