import type { ComponentChild } from 'preact';
import { countOf } from '../../base/format-units.ts';
import { Command } from '../components/copyable-cli-command.tsx';
import { Explanation } from '../components/setting-description.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { link } from '../broker-client/broker-connection.ts';
import type { ClusterView } from '../response-types.ts';
import { count } from '../format-values.ts';
import type { Warning } from './warnings.ts';

/**
 * How many health problems are shown before the rest of the list is collapsed. The list starts with
 * the root causes, so those are the ones that stay visible.
 */
const SHOWN_MAX = 4;

const SIGNS = { unknown: '?', good: '✓', wait: '!', bad: '!' };

/** Shows whether the cluster is healthy, with the reasons and fixes if not, and any warnings. */
export function Health({
  health,
  warnings: others,
}: {
  readonly health: ClusterView['health'];
  readonly warnings: readonly Warning[];
}) {
  const { isHealthy, reasons, commands } = health;
  const warnings = [...(health.warnings ?? []), ...others];
  const { brokersConnected, brokersKnown, partitionsWithoutLeader } = health;
  const { partitions, partitionsUnderReplicated } = health;
  // Show the health as unknown while the console is disconnected from the broker, because the last
  // status might be out of date.
  const isDisconnected = link.value.state === 'lost';
  const rows = reasons.map((reason, at) => (
    <Reason key={reason} reason={reason} command={commands?.[at]} />
  ));
  const tone = isDisconnected ? 'unknown' : toneOf(isHealthy, warnings);
  return (
    <section class={`health ${tone}`}>
      <h1>
        <span class="sign" aria-hidden="true">
          {SIGNS[tone]}
        </span>
        {isDisconnected ? 'Cluster health is unknown' : titleOf(health, warnings)}
      </h1>
      <p class="quiet">
        {count(brokersConnected)} of {countOf(brokersKnown, 'broker')} connected ·{' '}
        {countOf(partitions, 'partition')}
        {partitionsWithoutLeader > 0 && `, ${count(partitionsWithoutLeader)} without a leader`}
        {partitionsUnderReplicated > 0 && `, ${count(partitionsUnderReplicated)} under-replicated`}
      </p>
      <List rows={rows} kind="problem" />
      <List
        rows={warnings.map((warning, at) => (
          <WarningRow key={at} warning={warning} />
        ))}
        kind="warning"
      />
    </section>
  );
}

/**
 * Returns the health headline, which distinguishes a cluster in which writes fail from one that has
 * only lost redundancy.
 */
function titleOf(
  { isHealthy, partitionsWithoutLeader }: ClusterView['health'],
  warnings: readonly Warning[],
): string {
  if (isHealthy && warnings.length === 0) return 'The cluster is healthy';
  if (isHealthy) return `The cluster is healthy, with ${countOf(warnings.length, 'warning')}`;
  return partitionsWithoutLeader > 0 ? 'Writes are failing' : 'The cluster needs attention';
}

function Reason({
  reason,
  command,
}: {
  readonly reason: string;
  readonly command: string | undefined;
}) {
  return (
    <li>
      <span>
        <Explanation text={reason} />
      </span>
      {command ? <Command line={command} /> : null}
    </li>
  );
}

function toneOf(isHealthy: boolean, warnings: readonly Warning[]): keyof typeof SIGNS {
  if (!isHealthy) return 'bad';
  return warnings.length === 0 ? 'good' : 'wait';
}

function List({
  rows,
  kind,
}: {
  readonly rows: readonly ComponentChild[];
  readonly kind: 'problem' | 'warning';
}) {
  return (
    <>
      {rows.length > 0 && <ul class={kind}>{rows.slice(0, SHOWN_MAX)}</ul>}
      {rows.length > SHOWN_MAX && (
        <details>
          <summary>{countOf(rows.length - SHOWN_MAX, `more ${kind}`)}</summary>
          <ul class={kind}>{rows.slice(SHOWN_MAX)}</ul>
        </details>
      )}
    </>
  );
}

function WarningRow({ warning: { text, page, command } }: { readonly warning: Warning }) {
  return (
    <li>
      <span>
        {/* A warning with a page holds names that clients chose, and a backtick may be one of them. */}
        {page ? <UserText text={text} /> : <Explanation text={text} />}
      </span>
      {command ? <Command line={command} /> : null}
      {page && <a href={`#/${page.map(encodeURIComponent).join('/')}`}>Details</a>}
    </li>
  );
}
