import { liveDamage } from './damage-scenario.ts';
import { liveWithFault } from './fault-scenario.ts';
import type { Subject } from './statistics.ts';
import { liveHardState } from './hard-state-scenario.ts';
import { liveJournal } from './journal-scenario.ts';
import { liveLog } from './log-scenario.ts';
import { liveMeta } from './meta-scenario.ts';
import { liveStarts } from './starts-scenario.ts';

export const SUBJECTS: Readonly<Record<string, Subject>> = {
  log: { what: 'crashes of a partition log', share: 35, live: liveLog },
  journal: { what: 'torn writes of a journal', share: 10, live: liveJournal },
  'hard-state': { what: 'crashes of the file of votes', share: 12, live: liveHardState },
  meta: { what: 'crashes of a format', share: 3, live: liveMeta },
  starts: { what: 'crashes of what brokers remember of starts', share: 3, live: liveStarts },
  faults: { what: 'a partition log whose disk fails', share: 10, live: liveWithFault },
  damage: { what: 'what a disk gives back changed', share: 25, live: liveDamage },
};
