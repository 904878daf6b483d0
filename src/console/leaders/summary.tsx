/** The top of the leadership map: the balance of the whole cluster, and the latest changes. */
import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import {
  CANNOT_RETURN,
  planPreferredLeaders,
  type LeaderMove,
} from '../../api/views/preferred-leaders.ts';
import { countOf } from '../../base/format-units.ts';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { Badge } from '../components/badge.tsx';
import { Button } from '../components/button.tsx';
import { Command } from '../components/copyable-cli-command.tsx';
import { now } from '../components/time.tsx';
import { count, dateTime, duration } from '../format-values.ts';
import { href } from '../router.ts';
import { balanceOf, type Balance } from './balance.ts';
import { groupChanges, type Changes, type LeaderChange } from './leader-changes.ts';
import { MoveLeaders } from './move-leaders.tsx';
import { nameOf, type MapBroker, type MapRow } from './partition-leadership-rows.ts';

const GROUPS_MAX = 3;

interface SummaryProps {
  readonly rows: readonly MapRow[];
  readonly brokers: readonly MapBroker[];
  readonly changes: Changes;
}

export function Summary({ rows, brokers, changes }: SummaryProps) {
  const balance = useMemo(() => balanceOf(rows, brokers), [rows, brokers]);
  const groups = useMemo(() => groupChanges(changes), [changes]);
  const leaderless = rows.filter(({ leader }) => leader === null).length;
  const older = groups.slice(GROUPS_MAX).flat().length;
  return (
    <div class="map-summary">
      <section aria-label="Balance">
        <h2>
          Balance
          {balance?.isBalanced === true && <Badge tone="good">even</Badge>}
          {balance?.isBalanced === false && <Badge tone="wait">uneven</Badge>}
          {leaderless > 0 && <Badge tone="bad">{count(leaderless)} without a leader</Badge>}
        </h2>
        <p>
          {balance !== undefined && describeBalance(balance, brokers.length)}
          {brokers.map(({ id, status }) => status && ` Broker ${id} is ${status}.`)}
        </p>
        <Restore rows={rows} brokers={brokers} isUneven={balance?.isBalanced === false} />
      </section>
      <section aria-label="Leader changes">
        <h2>
          Leader changes
          {older > 0 && <span class="quiet">{count(older)} more not listed</span>}
        </h2>
        {groups.length === 0 ? (
          <p class="quiet">None seen since you opened this page.</p>
        ) : (
          <ul>
            {groups.slice(0, GROUPS_MAX).map((group) => (
              <ChangeGroup key={`${group[0]!.from} ${group[0]!.to}`} group={group} />
            ))}
          </ul>
        )}
      </section>
    </div>
  );
}

function Restore({
  rows,
  brokers,
  isUneven,
}: Omit<SummaryProps, 'changes'> & { readonly isUneven: boolean }) {
  const rights = useRights()?.cluster;
  const chosen = useSignal<readonly LeaderMove[] | undefined>(undefined);
  const led = rows.filter(({ leader }) => leader !== null);
  const draining = brokers.filter(({ status }) => status === 'draining').map(({ id }) => id);
  const { moves, blocked } = planPreferredLeaders(led, draining);
  const byName = chosen.value && new Map(rows.map((row) => [nameOf(row), row]));
  const command = 'npx flotilla partition restore-leaders';
  return (
    <>
      {moves.length > 0 && (
        <p>
          <Button
            whyNot={blockedReason('alter', 'cluster', rights, command)}
            onClick={() => (chosen.value = moves)}
          >
            Restore {countOf(moves.length, 'preferred leader')}
          </Button>
        </p>
      )}
      {blocked > 0 && (
        <p class="quiet">
          {countOf(blocked, 'leadership')} cannot be restored now: {CANNOT_RETURN}.
        </p>
      )}
      {isUneven && moves.length + blocked === 0 && led.length === rows.length && (
        <p>
          The preferred leaders are uneven too. To spread them:{' '}
          <Command line="npx flotilla cluster balance" />
        </p>
      )}
      {chosen.value && (
        <MoveLeaders
          title={`Restore ${countOf(chosen.value.length, 'preferred leader')}?`}
          moves={chosen.value}
          epochOf={(move) => byName!.get(nameOf(move))?.term}
          onClose={() => (chosen.value = undefined)}
        >
          This also undoes the moves that operators have made.
        </MoveLeaders>
      )}
    </>
  );
}

function describeBalance(balance: Balance, brokerCount: number): string {
  const { isBalanced, most, fewest, evenShare } = balance;
  const partitions = countOf(most.leads, 'partition');
  if (balance.brokerCount === 1) return `Broker ${most.id} leads ${partitions}.`;
  if (!isBalanced) {
    return `Broker ${most.id} leads ${partitions} and broker ${fewest.id} leads ${count(fewest.leads)}. An even share is ${count(Math.round(evenShare))}.`;
  }
  const range = fewest.leads === most.leads ? '' : `${count(fewest.leads)} to `;
  const each = balance.brokerCount === brokerCount ? 'Each broker' : 'Each active broker';
  return `${each} leads ${range}${partitions}.`;
}

function ChangeGroup({ group }: { readonly group: readonly LeaderChange[] }) {
  const { row, from, to, atMs } = group[0]!;
  const seconds = Math.floor((now.value - atMs) / 1000);
  return (
    <li>
      <b>
        Broker {from} {from === to ? 're-elected' : `→ ${to ?? 'no leader'}`}
      </b>{' '}
      <span>
        <a href={href`/topics/${row.topic}/${row.partition}`}>{nameOf(row)}</a>
        {group.length > 1 && ` and ${count(group.length - 1)} more`}
      </span>{' '}
      <time title={dateTime(atMs)}>
        {seconds < 1 ? 'just now' : `${duration(seconds * 1000)} ago`}
      </time>
    </li>
  );
}
