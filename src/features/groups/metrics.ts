/** Logs and metrics of the consumer groups that this broker coordinates. */
import type { GroupEvent } from './state/coordinator-result.ts';
import type { Logger } from '../../platform/logger.ts';
import type { GaugeSample, Meter } from '../../platform/metrics.ts';
import type { GroupObserver } from './active-group-coordinator.ts';
import type { GroupLag, GroupLagView } from './group-lag-view.ts';
import type { GroupRouter } from './group-router.ts';

export function observeGroups(
  meter: Meter,
  logger: Logger,
  remember: (event: GroupEvent) => void,
): GroupObserver {
  const rebalances = meter.counter(
    'flotilla_group_rebalances_total',
    'Rebalances of consumer groups that this broker coordinates.',
  );
  const commits = meter.counter(
    'flotilla_group_offset_commits_total',
    'Partition offsets committed through this broker as coordinator.',
  );
  return {
    onEvent: (event) => {
      remember(event);
      if (event.kind === 'rebalance-began') rebalances.add(1);
      const { kind, ...fields } = event;
      if (isWarning(event)) logger.warn(kind, fields);
      else logger.info(kind, fields);
    },
    onOffsetsCommitted: (count) => commits.add(count),
  };
}

/** Offset expiry is logged as a warning, because a consumer may still need the offsets. */
function isWarning(event: GroupEvent): boolean {
  return event.kind === 'offsets-expire-soon' || event.kind === 'offsets-expired';
}

export function registerGroupGauges(meter: Meter, groups: GroupRouter, lags: GroupLagView): void {
  meter.gauge(
    'flotilla_groups',
    'Consumer groups that this broker coordinates, by state.',
    ['state'],
    () => countStates(groups),
  );
  const perPartition = (labels: LabelsOf, value: (lag: GroupLag) => number) => (): GaugeSample[] =>
    lags.read().shown.map((lag) => ({ labels: labels(lag), value: value(lag) }));
  meter.gauge(
    'flotilla_group_lag',
    'Records between the committed offset and the high watermark, for groups that this broker coordinates, except idle ones. If a partition has no committed offset, all its records count. For a share group, this is the number of unfinished records. Retries count only once they are due.',
    ['group', 'topic', 'partition', 'partition_index'],
    perPartition(flotillaLabels, ({ records }) => records),
  );
  meter.gauge(
    'flotilla_group_lag_seconds',
    'Age of the oldest record that the group has not committed, as far as this broker has observed it. A retry counts from when it fell due, and a running job does not count. 0 if there is no lag.',
    ['group', 'topic', 'partition', 'partition_index'],
    perPartition(flotillaLabels, ({ seconds }) => seconds),
  );
  meter.gauge(
    'flotilla_group_delayed_records',
    'Records whose retry is not due yet, in share groups and in the retry topics of consumer groups. They are not part of flotilla_group_lag.',
    ['group', 'topic', 'partition', 'partition_index'],
    () =>
      lags
        .read()
        .shown.flatMap((lag) =>
          lag.delayed === undefined ? [] : { labels: flotillaLabels(lag), value: lag.delayed },
        ),
  );
  meter.gauge(
    'kafka_consumergroup_lag',
    'The same as flotilla_group_lag, under the name that Kafka dashboards use.',
    ['consumergroup', 'topic', 'partition'],
    perPartition(kafkaLabels, ({ records }) => records),
  );
  meter.gauge(
    'flotilla_group_lag_omitted',
    'Group partitions omitted from the lag metrics, because their lag is unknown or there are too many. Each broker reports the 10,000 that are furthest behind, and examines at most 50,000 that have no committed offset.',
    [],
    () => [{ labels: {}, value: lags.read().omitted }],
  );
}

type LabelsOf = (lag: GroupLag) => Readonly<Record<string, string>>;

/** Uses the same labels as the gauges in ../../broker/metrics.ts, so that queries can join them. */
function flotillaLabels({ groupId, topic, partition }: GroupLag): Readonly<Record<string, string>> {
  const index = String(partition);
  return { group: groupId, topic, partition: index, partition_index: index };
}

function kafkaLabels({ groupId, topic, partition }: GroupLag): Readonly<Record<string, string>> {
  return { consumergroup: groupId, topic, partition: String(partition) };
}

function countStates(groups: GroupRouter): GaugeSample[] {
  const counts = new Map<string, number>();
  for (const { activeCoordinator } of groups.runtime.shards) {
    for (const { state } of activeCoordinator?.listings() ?? []) {
      counts.set(state, (counts.get(state) ?? 0) + 1);
    }
  }
  return [...counts].map(([state, value]) => ({ labels: { state }, value }));
}
