// Goal: a kafkajs program does the same after changing its import. Method: see compare.ts.
import { compare } from './compare.ts';
import { HANDLERS } from './handlers.cases.ts';
import { LIFECYCLE } from './lifecycle.cases.ts';
import { PRODUCERS } from './producers.cases.ts';

compare([...HANDLERS, ...LIFECYCLE, ...PRODUCERS]);
