/** Tables of a partition's replicas, recent messages and past leaders. */
import { useSignal } from '@preact/signals';
import type { Leadership } from '../../api/views/history.ts';
import type { RaftGroup, RaftServer, SeenMessage } from '../../api/views/raft-group.ts';
import { Badge } from '../components/badge.tsx';
import { Button } from '../components/button.tsx';
import { Empty } from '../components/states.tsx';
import { Table, type Column } from '../components/table.tsx';
import { duration, UNKNOWN } from '../format-values.ts';
import { clockText } from './format-timestamp.ts';
import { leaderOf } from './live-diagram.ts';
import { listedMessages, type ListedMessage } from './message-text.ts';

type Reachable = Extract<RaftServer, { readonly isReachable: true }>;
type Row = RaftServer & { readonly lag: number | undefined; readonly heardMs: number | undefined };

export function Replicas({ group }: { readonly group: RaftGroup }) {
  const leader = leaderOf(group);
  const rows = group.servers.map((server): Row => {
    const follower = leader?.followers?.find(({ nodeId }) => nodeId === server.nodeId);
    // A new leader does not know the lag of a follower that it has not heard from in its term.
    const known = follower?.lastContactMs == null ? undefined : follower.lag;
    const lag = server.nodeId === leader?.nodeId ? 0 : known;
    return { ...server, lag, heardMs: follower?.lastContactMs ?? undefined };
  });
  const troubles = group.servers.flatMap((server) => {
    if (!server.isReachable) return [server.reason];
    return server.fault === null ? [] : [`Broker ${server.nodeId} has failed: ${server.fault}.`];
  });
  return (
    <>
      <Table label="Replicas" rows={rows} columns={REPLICAS} keyOf={({ nodeId }) => `${nodeId}`} />
      {troubles.map((trouble) => (
        <p key={trouble} class="trouble">
          {trouble}
        </p>
      ))}
    </>
  );
}

const REPLICAS: readonly Column<Row>[] = [
  { title: 'Broker', value: ({ nodeId }) => nodeId },
  {
    title: 'Role',
    value: (row) => (row.isReachable ? row.role : 'offline'),
    cell: (row) => <Role row={row} />,
    weight: 2,
  },
  { title: 'Term', value: known(({ term }) => term), isNumber: true },
  { title: 'Voted for', value: known(({ votedFor }) => votedFor), isNumber: true, isExtra: true },
  { title: 'Start', value: known((one) => one.logStartOffset), isNumber: true, isExtra: true },
  {
    title: 'Committed',
    value: known((one) => one.highWatermark),
    isNumber: true,
    isExtra: true,
  },
  { title: 'End', value: known(({ logEnd }) => logEnd[0]), isNumber: true, isExtra: true },
  { title: 'Behind', value: ({ lag }) => lag, isNumber: true },
  {
    title: 'Last contact',
    value: ({ heardMs }) => heardMs,
    cell: ({ heardMs }) => (heardMs === undefined ? UNKNOWN : `${duration(heardMs)} ago`),
    isNumber: true,
    isExtra: true,
  },
];

function known(value: (server: Reachable) => number | null) {
  return (row: Row): number | null => (row.isReachable ? value(row) : null);
}

function Role({ row }: { readonly row: Row }) {
  if (!row.isReachable) return <Badge tone="bad">offline</Badge>;
  if (row.fault !== null) return <Badge tone="bad">failed</Badge>;
  if (row.role === 'leader') return <Badge tone="accent">leader</Badge>;
  return <>{row.isVoter ? row.role : 'learner'}</>;
}

/**
 * Lists the latest messages between brokers. The list refreshes only when the user opens it or
 * clicks the button, because live updates four times a second would be unreadable.
 */
export function Messages({ messages }: { readonly messages: readonly SeenMessage[] }) {
  const shown = useSignal(messages);
  const update = (): void => void (shown.value = messages);
  const rows = listedMessages(shown.value);
  return (
    <details onToggle={update}>
      <summary>Latest messages between brokers</summary>
      <p class="messages-update">
        <Button onClick={update}>Show newer messages</Button>
      </p>
      <Table
        label="Latest messages"
        rows={rows}
        columns={MESSAGES}
        keyOf={({ from, sequence }) => `${from} ${sequence}`}
        empty="Only heartbeats at the moment."
      />
    </details>
  );
}

const MESSAGES: readonly Column<ListedMessage>[] = [
  { title: 'Sent', value: ({ atMs }) => atMs, cell: ({ atMs }) => clockText(atMs) },
  { title: 'Route', value: ({ from, to }) => `${from} → ${to}` },
  { title: 'Term', value: ({ term }) => term, isNumber: true, isExtra: true, weight: 0.6 },
  {
    title: 'Message',
    value: ({ words, times }) => (times === 1 ? words : `${words} (${times} times)`),
    weight: 4,
  },
];

const LEADERSHIPS_SHOWN = 50;

/**
 * Lists the leadership changes as sentences, because a table would truncate their reasons on small
 * screens.
 */
export function Leaderships({
  leaderships,
  currentTerm,
}: {
  readonly leaderships: readonly Leadership[];
  readonly currentTerm: number;
}) {
  if (leaderships.length === 0) return <Empty>No history is available.</Empty>;
  return (
    <ol class="leaderships" reversed start={leaderships.length}>
      {leaderships
        .slice(-LEADERSHIPS_SHOWN)
        .toReversed()
        .map(({ nodeId, term, fromMs, untilMs, reason }) => (
          <li key={term}>
            <span class="quiet">
              {clockText(fromMs)} –{' '}
              {untilMs == null ? (term === currentTerm ? 'now' : 'unknown') : clockText(untilMs)}
            </span>
            <span>
              <b>Broker {nodeId}</b> in term {term}. {reason}
            </span>
          </li>
        ))}
    </ol>
  );
}
