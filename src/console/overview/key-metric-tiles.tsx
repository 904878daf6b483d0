/** The key figures on the overview page. */
import type { ComponentChildren } from 'preact';
import { countOf } from '../../base/format-units.ts';
import { UserText } from '../components/untrusted-text.tsx';
import { useView } from '../broker-client/use-api-subscription.ts';
import { href } from '../router.ts';
import type { BrokersView, GroupsView, MovesView } from '../response-types.ts';
import { bytes, bytesPerSecond, count, UNKNOWN } from '../format-values.ts';
import { Chart } from './chart.tsx';
import { throughputOf } from './throughput.ts';
import { diskUsed, percent, versionsOf } from './warnings.ts';
import { isLagUnknown, knownLag, showPartialLag } from '../../api/views/unknown-lag.ts';

const NOT_KNOWN = 'Not known yet';

function Tile({
  title,
  value,
  more,
  children,
}: {
  readonly title: string;
  readonly value: string;
  readonly more: ComponentChildren;
  readonly children?: ComponentChildren;
}) {
  return (
    <div class="tile">
      <h2>{title}</h2>
      <p class="value">{value}</p>
      <p class="quiet">{more}</p>
      {children}
    </div>
  );
}

export function Tiles() {
  const brokers = useView<BrokersView>('/v1/brokers').value.value?.brokers;
  const { bytesIn, bytesOut, commitMs, latency, now } = throughputOf(
    brokers?.flatMap(({ traffic }) => (traffic == null ? [] : [traffic])) ?? [],
  );
  // The traffic of a broker that did not answer is missing from the sums.
  const bound = brokers?.every(({ traffic }) => traffic != null) ? '' : 'at least ';
  const isKnown = (value: number): boolean => value > 0 || bound === '';
  const rate = (value: number): string =>
    isKnown(value) ? `${bound && '≥ '}${bytesPerSecond(value)}` : UNKNOWN;
  const records = (value: number): string =>
    isKnown(value) ? `${bound}${countOf(Math.round(value), 'record')}/s` : NOT_KNOWN;
  return (
    <>
      <section class="tiles charts" aria-label="The last minute">
        <Tile title="Produced" value={rate(now.bytesIn)} more={records(now.recordsIn)}>
          <Chart
            values={bytesIn}
            format={bytesPerSecond}
            topMin={1000}
            label="Bytes produced per second in the last minute"
          />
        </Tile>
        <Tile title="Consumed" value={rate(now.bytesOut)} more={records(now.recordsOut)}>
          <Chart
            values={bytesOut}
            format={bytesPerSecond}
            topMin={1000}
            label="Bytes consumed per second in the last minute"
          />
        </Tile>
        <Tile
          title="Mean commit latency"
          value={latency === undefined ? UNKNOWN : milliseconds(latency.meanMs)}
          more={
            latency === undefined
              ? bound
                ? NOT_KNOWN
                : 'No writes in the last minute'
              : `max ${milliseconds(latency.maxMs)}`
          }
        >
          <Chart
            values={commitMs}
            format={milliseconds}
            topMin={1}
            label="Mean time from append to commit in the last minute"
          />
        </Tile>
      </section>
      <section class="tiles" aria-label="Current state">
        <HighestLag />
        <FullestDisk brokers={brokers ?? []} />
        <Versions brokers={brokers ?? []} />
        <Moves />
      </section>
    </>
  );
}

function milliseconds(ms: number): string {
  return `${ms < 10 ? Number(ms.toFixed(1)) : count(Math.round(ms))} ms`;
}

function FullestDisk({ brokers }: BrokersView) {
  const [fullest] = brokers.toSorted((a, b) => (diskUsed(b) ?? -1) - (diskUsed(a) ?? -1));
  const used = fullest && diskUsed(fullest);
  if (fullest === undefined || used === undefined) {
    return <Tile title="Fullest disk" value={UNKNOWN} more="Not reported" />;
  }
  const more = `${bytes(fullest.disk?.available)} free on broker ${fullest.nodeId}`;
  return <Tile title="Fullest disk" value={percent(used)} more={more} />;
}

function Versions({ brokers }: BrokersView) {
  const reporting = brokers.filter(({ version }) => version != null).length;
  return (
    <Tile
      title="Version"
      value={versionsOf(brokers).join(', ') || UNKNOWN}
      more={
        reporting === 0
          ? NOT_KNOWN
          : `on ${count(reporting)} of ${countOf(brokers.length, 'broker')}`
      }
    />
  );
}

function HighestLag() {
  const { groups, unlisted } = useView<GroupsView>('/v1/groups', 2000).value.value ?? {};
  const measured = (groups ?? []).filter((one) => (one.lag ?? one.partialLag) !== undefined);
  const [first] = measured.toSorted((a, b) => knownLag(b) - knownLag(a));
  const lag = first && knownLag(first);
  const isPartial = unlisted !== undefined || groups?.some(isLagUnknown);
  return (
    <Tile
      title="Highest lag"
      value={isPartial ? showPartialLag(lag) : count(lag)}
      more={
        first === undefined || lag === undefined ? (
          groups?.length === 0 && !isPartial ? (
            'No consumer groups'
          ) : (
            NOT_KNOWN
          )
        ) : (
          <>
            group{' '}
            <a href={href`/groups/${first.groupId}`}>
              <UserText text={first.groupId} />
            </a>
          </>
        )
      }
    />
  );
}

function Moves() {
  const moves = useView<MovesView>('/v1/moves').value.value;
  const [first] = moves?.moves ?? [];
  const done = first?.percent == null ? '' : `, ${first.percent} % copied`;
  return (
    <Tile
      title="Moving partitions"
      value={count(moves?.count)}
      more={
        first === undefined
          ? moves
            ? 'None in progress'
            : NOT_KNOWN
          : `${first.topic}/${first.partition}${done}`
      }
    />
  );
}
