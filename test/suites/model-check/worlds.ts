/**
 * The configurations that the model checker can explore. The smallest takes about a second, and the
 * largest are too big to explore completely.
 */
import { configurationFrom } from '../../support/raft-logs.ts';
import { UNLIMITED, type Bounds } from './bounds.ts';

export interface World {
  readonly what: string;
  readonly bounds: Bounds;
}

const NONE = {
  campaigns: UNLIMITED,
  proposals: 0,
  crashes: 0,
  retentions: 0,
  transfers: 0,
  stepDowns: 0,
  changes: 0,
};
const PLAIN: Bounds = {
  servers: 3,
  termMax: 1,
  batchSizes: [1],
  areDisksSlow: false,
  hasHeartbeats: false,
  hasShortMessages: false,
  budget: { ...NONE, proposals: 1 },
};
const TWO_TERMS: Bounds = { ...PLAIN, termMax: 2 };

/**
 * Builds a model with one membership change, from `start` to one of `next`. In these strings,
 * `1,2+3` means voters 1 and 2, and learner 3.
 */
function changing(start: string, ...next: string[]): Bounds {
  const members = { start: configurationFrom(start), next: next.map(configurationFrom) };
  return { ...TWO_TERMS, members, budget: { ...NONE, changes: 1 } };
}

export const WORLDS: Readonly<Record<string, World>> = {
  tiny: { what: '1 term, 1 batch, disks at once', bounds: PLAIN },
  'tiny-disks': {
    what: '1 term, 1 batch, slow disks, 1 crash',
    bounds: { ...PLAIN, areDisksSlow: true, budget: { ...NONE, proposals: 1, crashes: 1 } },
  },
  'two-batches': {
    what: '1 term, 2 batches of 1 or 2 offsets, disks at once',
    bounds: { ...PLAIN, batchSizes: [1, 2], budget: { ...NONE, proposals: 2 } },
  },
  small: { what: '2 terms, 1 batch, disks at once', bounds: TWO_TERMS },
  'short-messages': {
    what: 'small, with an entry a message',
    bounds: { ...TWO_TERMS, hasShortMessages: true },
  },
  heartbeats: {
    what: 'small, with heartbeats at any time',
    bounds: { ...TWO_TERMS, hasHeartbeats: true },
  },
  crashes: {
    what: 'small, with crashes at any time, as often as one likes',
    bounds: { ...TWO_TERMS, budget: { ...NONE, proposals: 1, crashes: UNLIMITED } },
  },
  unaligned: {
    what: '2 terms, 2 batches of 1 or 2 offsets, disks at once',
    bounds: { ...TWO_TERMS, batchSizes: [1, 2], budget: { ...NONE, proposals: 2 } },
  },
  transfer: {
    what: 'small, with 1 leadership transfer',
    bounds: { ...TWO_TERMS, budget: { ...NONE, proposals: 1, transfers: 1 } },
  },
  'step-down': {
    what: 'small, with leaders that find no quorum, once',
    bounds: { ...TWO_TERMS, budget: { ...NONE, proposals: 1, stepDowns: 1 } },
  },
  retention: {
    what: '2 terms, 1 batch, heartbeats, retention once: InstallSnapshot',
    bounds: { ...TWO_TERMS, hasHeartbeats: true, budget: { ...NONE, proposals: 1, retentions: 1 } },
  },
  shrinking: { what: '2 terms, 3 voters become 1', bounds: changing('1,2,3', '1') },
  replacement: {
    what: '2 terms, 1 batch, a learner takes the place of either voter',
    bounds: {
      ...changing('1,2+3', '1,3', '2,3'),
      budget: { ...NONE, changes: 1, proposals: 1 },
    },
  },
  disks: {
    what: '2 terms, 1 batch, slow disks, 1 crash',
    bounds: { ...TWO_TERMS, areDisksSlow: true, budget: { ...NONE, proposals: 1, crashes: 1 } },
  },
  'three-terms': {
    what: '3 terms, 1 batch, disks at once, crashes at any time',
    bounds: { ...PLAIN, termMax: 3, budget: { ...NONE, proposals: 1, crashes: UNLIMITED } },
  },
  'figure-8': {
    what: '4 terms, 4 campaigns, term-start markers only, an entry a message',
    bounds: { ...PLAIN, termMax: 4, hasShortMessages: true, budget: { ...NONE, campaigns: 4 } },
  },
};
