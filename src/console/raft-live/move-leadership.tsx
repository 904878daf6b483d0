/** The menu that moves a partition's leadership to one of its followers. */
import { useSignal } from '@preact/signals';
import type { LeaderMove } from '../../api/views/preferred-leaders.ts';
import type { RaftGroup } from '../../api/views/raft-group.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { useRights } from '../broker-client/cluster-permissions.ts';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { Menu } from '../components/menu.tsx';
import { MoveLeaders } from '../leaders/move-leaders.tsx';
import { leaderOf } from './live-diagram.ts';

export function MoveLeadership({ group }: { readonly group: RaftGroup }) {
  const { topic, partition, servers } = group;
  const leader = leaderOf(group);
  const rights = useRights()?.cluster;
  const chosen = useSignal<LeaderMove | undefined>(undefined);
  const items = servers.flatMap((server, at) => {
    const { nodeId: to } = server;
    if (leader === undefined || to === leader.nodeId) return [];
    const canLead = server.isReachable && server.isVoter && server.fault === null;
    const command = `npx flotilla partition transfer-leadership ${shellOperand(topic, `-p ${partition}:${to}`)}`;
    return {
      label: `To broker ${to}${at === 0 ? ' (preferred)' : ''}`,
      whyNot: canLead
        ? blockedReason('alter', 'cluster', rights, command)
        : { text: `The replica on broker ${to} cannot lead: it is offline, failed or a learner.` },
      onSelect: () =>
        (chosen.value = { topic, partition, from: leader.nodeId, to, leaderEpoch: leader.term }),
    };
  });
  return (
    <>
      {items.length > 0 && <Menu label="Move leadership" items={items} />}
      {chosen.value && (
        <MoveLeaders
          title="Move the leadership?"
          moves={[chosen.value]}
          epochOf={() => leader?.term}
          onClose={() => (chosen.value = undefined)}
        >
          Automatic balancing does not undo this move.
        </MoveLeaders>
      )}
    </>
  );
}
