// Like memory.test.ts, with enough cycles to show a leak that only a few of them have.
import { it } from 'vitest';
import { expectNothingKept } from './cycles.ts';

it(
  'a thousand of each open-and-close cycle leave nothing on a Kafka object',
  { timeout: 900_000 },
  () => expectNothingKept(1000),
);
