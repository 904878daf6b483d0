/** Finds what needs attention even though every partition is available and in sync. */
import type { GroupListing } from '../../api/group/requests.ts';
import { countOf } from '../../base/format-units.ts';
import type { BrokerRow } from '../response-types.ts';
import { bytes } from '../format-values.ts';
import type { TransactionRow } from '../transactions/response-types.ts';
import { showDeadLetters, type DeadLetterCount } from '../../api/views/dead-letter-count.ts';
import {
  isLagUnknown,
  knownLag,
  unknownLagNotice,
  type ListedLag,
} from '../../api/views/unknown-lag.ts';

export interface Warning {
  readonly text: string;
  /** The path segments of the console page that shows the details. */
  readonly page?: readonly string[];
  readonly command?: string;
}

/** Has no count if the dead-letter topic could not be found or read. */
export type OverviewCount =
  | DeadLetterCount
  | { readonly groupId: string; readonly count?: undefined };

interface WarningSources {
  readonly brokers: readonly Pick<BrokerRow, 'nodeId' | 'disk' | 'version'>[];
  readonly groups: readonly (ListedLag & Pick<GroupListing, 'trend'>)[];
  /** Says which groups are missing from `groups`. */
  readonly missingGroups?: string | undefined;
  readonly transactions: readonly Pick<TransactionRow, 'isOverdue' | 'text'>[];
  readonly deadLetters: readonly OverviewCount[];
}

const DISK_USED_MAX = 0.9;

const LAG_PROBLEMS: Readonly<Record<string, string>> = {
  unread: 'has no consumers',
  growing: 'is falling behind',
  steady: 'is not catching up',
};

/** Returns the most urgent warnings first. */
export function warningsOf({
  brokers,
  groups,
  missingGroups,
  transactions,
  deadLetters,
}: WarningSources): Warning[] {
  return [
    ...brokers.flatMap(diskWarning),
    ...transactions
      .filter(({ isOverdue }) => isOverdue)
      .map(({ text }) => ({ text, page: ['transactions'] })),
    ...deadLetters.map(deadLetterWarning),
    ...versionWarning(brokers),
    ...[missingGroups, unknownLagNotice(groups)].flatMap((text) =>
      text === undefined ? [] : { text, page: ['groups'] },
    ),
    ...groups.toSorted((a, b) => knownLag(b) - knownLag(a)).flatMap(lagWarning),
  ];
}

/** The used fraction of a broker's disk, if it is known. */
export function diskUsed({ disk }: Pick<BrokerRow, 'disk'>): number | undefined {
  return disk == null || disk.size === 0 ? undefined : 1 - disk.available / disk.size;
}

export function percent(fraction: number): string {
  return `${Math.round(fraction * 100)}%`;
}

export function versionsOf(brokers: WarningSources['brokers']): string[] {
  const versions = new Set(brokers.flatMap(({ version }) => version ?? []));
  return [...versions].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

function diskWarning(broker: WarningSources['brokers'][number]): Warning[] {
  const used = diskUsed(broker) ?? 0;
  if (used <= DISK_USED_MAX) return [];
  const text = `The disk of broker ${broker.nodeId} is ${percent(used)} full, with ${bytes(broker.disk?.available)} left.`;
  return [{ text, page: ['brokers', String(broker.nodeId)] }];
}

function deadLetterWarning(letters: OverviewCount): Warning {
  const text =
    letters.count === undefined
      ? `The dead letters of group ${letters.groupId} could not be counted yet.`
      : showDeadLetters(letters);
  return { text, page: ['groups', letters.groupId] };
}

function versionWarning(brokers: WarningSources['brokers']): Warning[] {
  const versions = versionsOf(brokers);
  if (versions.length < 2) return [];
  return [{ text: `The brokers run different versions: ${versions.join(', ')}.` }];
}

function lagWarning(group: WarningSources['groups'][number]): Warning[] {
  const { groupId, trend } = group;
  const lag = knownLag(group);
  const problem = LAG_PROBLEMS[trend ?? ''];
  if (!lag || problem === undefined) return [];
  const text = `Group ${groupId} ${problem}: its lag is ${isLagUnknown(group) ? 'at least ' : ''}${countOf(lag, 'record')}.`;
  return [{ text, page: ['groups', groupId] }];
}
