/** `#/topics/NAME/0`: the live state and the history of a partition's Raft group. */
import { useMemo } from 'preact/hooks';
import type { RaftGroup } from '../../api/views/raft-group.ts';
import { isOwnTopic, METADATA_TOPIC } from '../../model/topic-partition.ts';
import { Empty, Incomplete, missingHistory, Show } from '../components/states.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { clockText } from '../raft-live/format-timestamp.ts';
import { headlineOf, withLiveLeader } from '../raft-live/leader-summary.ts';
import { leaderOf, pictureOfGroup } from '../raft-live/live-diagram.ts';
import { LiveRing } from '../raft-live/animated-replica-diagram.tsx';
import { MoveLeadership } from '../raft-live/move-leadership.tsx';
import type { HistoryPoint } from '../raft-live/partition-history-timeline.ts';
import { Leaderships, Messages, Replicas } from '../raft-live/tables.tsx';
import { Moments, Timeline } from '../raft-live/partition-history-slider.tsx';
import { useHistory } from '../raft-live/use-partition-history.ts';
import { Legend } from '../raft-diagram/legend.tsx';
import { LogView } from '../raft-diagram/replica-logs-diagram.tsx';
import { RingView } from '../raft-diagram/ring-view.tsx';
import { href, parameter, setParameter } from '../router.ts';
import { BlockingTransactions } from '../transactions/blocking-transactions.tsx';
import '../raft-diagram/raft-picture.css';
import '../raft-live/partition.css';

/**
 * The refresh interval. It is the shortest that a broker allows, and about as long as an election
 * takes.
 */
const INTERVAL_MS = 250;

export function Partition({
  topic,
  partition,
}: {
  readonly topic: string;
  readonly partition: string;
}) {
  const isNumber = /^\d{1,9}$/.test(partition);
  const path = `/v1/partitions/${encodeURIComponent(topic)}/${partition}`;
  const group = useView<RaftGroup>(isNumber ? `${path}/raft` : undefined, INTERVAL_MS);
  const { value, error } = group.value;
  const isGone = value !== undefined && error?.name === 'UNKNOWN_TOPIC_OR_PARTITION';
  return (
    <>
      <nav class="crumbs" aria-label="Path">
        {topic === METADATA_TOPIC ? (
          <a href="#/leaders">Leaders</a>
        ) : (
          <a href={href`/topics/${topic}`}>
            <UserText text={topic} />
          </a>
        )}
      </nav>
      <header class="topic-head">
        <div>
          <h1>
            <UserText text={topic} />/<UserText text={partition} />
          </h1>
        </div>
        {value !== undefined && !isGone && <MoveLeadership group={value} />}
      </header>
      {!isNumber && <Empty>A partition is identified by a number, starting at 0.</Empty>}
      {isGone && (
        <Empty>
          This topic was deleted. <a href="#/topics">All topics</a>
        </Empty>
      )}
      {isNumber && !isGone && (
        <Show view={group}>{(shown) => <Group group={shown} path={path} />}</Show>
      )}
    </>
  );
}

function Group({ group, path }: { readonly group: RaftGroup; readonly path: string }) {
  const term = leaderOf(group)?.term ?? 0;
  const members = group.servers.map(({ nodeId }) => nodeId);
  const { moments, notAsked, ...history } = useHistory(path, { term, members });
  const leaderships = withLiveLeader(history.leaderships, group);
  const at = historyPointAt(moments, parameter('at'));
  const moment = moments[at];
  const onMove = (next: number): void =>
    setParameter('at', moments[next] && String(moments[next].atMs));
  return (
    <>
      <Headline group={group} />
      {!isOwnTopic(group.topic) && (
        <BlockingTransactions topic={group.topic} partition={group.partition} />
      )}
      <section class="raft-picture raft-with-history" aria-label="Raft group">
        <Timeline {...{ moments, leaderships, at, onMove }} />
        {moment === undefined ? (
          <Live group={group} />
        ) : (
          <div class="raft-columns">
            <RingView picture={{ servers: moment.servers, messages: [] }} />
            <Moments {...{ moments, at, onMove }} />
          </div>
        )}
      </section>
      <section>
        <h2>Current replicas</h2>
        <Replicas group={group} />
      </section>
      <section>
        <h2>Leader history</h2>
        <Leaderships leaderships={leaderships} currentTerm={term} />
        <Incomplete notice={missingHistory(notAsked)} />
      </section>
      <Messages messages={group.messages} />
    </>
  );
}

/** The one-sentence summary of the partition. Screen readers announce it whenever it changes. */
function Headline({ group }: { readonly group: RaftGroup }) {
  const { text, hasLeader } = headlineOf(group, clockText);
  return (
    <p class={`headline ${hasLeader ? '' : 'bad'}`} role="status">
      {text}
    </p>
  );
}

function Live({ group }: { readonly group: RaftGroup }) {
  const picture = useMemo(() => pictureOfGroup(group, []), [group]);
  return (
    <div class="raft-columns">
      <LiveRing group={group} />
      <div>
        <LogView picture={picture} />
        <Legend picture={picture} />
      </div>
    </div>
  );
}

/**
 * Returns the index of the last point in the history at or before the time `at`. If `at` is
 * undefined, returns the index after the last point, which stands for the live state.
 */
function historyPointAt(moments: readonly HistoryPoint[], at: string | undefined): number {
  if (at === undefined) return moments.length;
  return Math.max(
    0,
    moments.findLastIndex(({ atMs }) => atMs <= Number(at)),
  );
}
