/** Confirms one or more leadership transfers, as they were planned when the dialog opened. */
import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import type { LeaderMove } from '../../api/views/preferred-leaders.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import { FormDialog } from '../components/form-dialog.tsx';
import { count } from '../format-values.ts';

interface MoveLeadersProps {
  readonly title: string;
  readonly moves: readonly LeaderMove[];
  /** The partition's leader epoch as the page shows it now. Undefined without a leader. */
  readonly epochOf: (move: LeaderMove) => number | undefined;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

export function MoveLeaders({ title, moves, epochOf, onClose, children }: MoveLeadersProps) {
  const done = useSignal(0);
  const left = moves.slice(done.value);
  const stale = left.find((move) => epochOf(move) !== move.leaderEpoch);
  const submit = (_: unknown, stop: AbortSignal): Promise<void> =>
    write(async (broker) => {
      // The leader checks each move. This check keeps a plan that is out of date from starting.
      if (left.length > 1) {
        const topics = new Map((await broker.describeTopics()).map((one) => [one.name, one]));
        for (const move of left) {
          const now = topics.get(move.topic)?.partitions[move.partition];
          if (
            now?.leaderEpoch !== move.leaderEpoch ||
            !now.inSyncReplicas.includes(move.to as NodeId)
          )
            throw new Error(outdated(move));
        }
      }
      for (const move of left) {
        if (stop.aborted) throw new Error('The other leaderships were not moved.');
        await broker.transferLeadership(move, move.to as NodeId, move.leaderEpoch);
        done.value += 1;
      }
    });
  const routes = Map.groupBy(moves, ({ from, to }) => `From broker ${from} to broker ${to}`);
  return (
    <FormDialog
      {...{ title, submit, onClose }}
      action="Move"
      canStop={moves.length > 1}
      refusal={stale && outdated(stale)}
    >
      {Array.from(routes, ([route, same]) => (
        <p key={route} class="leader-move">
          <b>{route}:</b> {showPartitions(same.map(showTopicPartition))}
        </p>
      ))}
      <p>No record is lost. A partition's writes pause briefly. {children}</p>
      {done.value > 0 && (
        <p role="status">
          Moved {count(done.value)} of {count(moves.length)}.
        </p>
      )}
    </FormDialog>
  );
}

function outdated(move: LeaderMove): string {
  return `${showTopicPartition(move)} has changed since this dialog opened. Close it, and look again.`;
}
