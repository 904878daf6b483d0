/** All scenarios, in the order in which the page offers them. */
import type { Scenario } from '../scenario.ts';
import { election } from './election.ts';
import { figure8, figure8Saved } from './figure-8.ts';
import { logRepair } from './log-repair.ts';
import { membership } from './membership-change.ts';
import { partition } from './network-partition.ts';
import { splitVote } from './split-vote.ts';

const playground: Scenario = {
  id: 'playground',
  title: 'Playground',
  summary: 'Five servers and no script: stop them, disconnect them, and drop their messages.',
  setup: { servers: 5, seed: 4 },
  chapters: [],
};

export const SCENARIOS: readonly Scenario[] = [
  election,
  splitVote,
  logRepair,
  figure8,
  figure8Saved,
  partition,
  membership,
  playground,
];
