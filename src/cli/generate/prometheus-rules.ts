/** Generates Prometheus alert rules, each with a plain description and a command to run next. */
import { stringify } from 'yaml';

export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for: string;
  readonly labels: { readonly severity: 'critical' | 'warning' };
  readonly annotations: { readonly summary: string; readonly command: string };
}

type Alert = readonly [
  name: string,
  severity: AlertRule['labels']['severity'],
  duration: string,
  expr: string,
  summary: string,
  command: string,
];

const HEALTH = 'npx flotilla cluster health';

/**
 * Per-broker metrics alert for each broker. Cluster-wide metrics use the maximum over all brokers.
 */
function alertsOf(job: string): readonly Alert[] {
  const own = `job="${job}"`;
  return [
    [
      'FlotillaBrokerDown',
      'critical',
      '1m',
      `up{${own}} == 0`,
      'Broker {{ $labels.instance }} does not answer. One more loss may stop partitions.',
      HEALTH,
    ],
    [
      'FlotillaPartitionWithoutLeader',
      'critical',
      '1m',
      `max(flotilla_leaderless_partitions{${own}}) > 0`,
      'Nobody can write to {{ $value }} partitions, because they have no leader.',
      HEALTH,
    ],
    [
      'FlotillaReplicaFailed',
      'critical',
      '1m',
      `flotilla_failed_partitions{${own}} > 0`,
      'Broker {{ $labels.instance }} has {{ $value }} replicas that have failed or have no room on their disk.',
      HEALTH,
    ],
    [
      'FlotillaDiskAlmostFull',
      'critical',
      '5m',
      `flotilla_disk_available_bytes{${own}} / flotilla_disk_size_bytes{${own}} < 0.05`,
      'The disk of broker {{ $labels.instance }} has less than 5 % left. When it is full, its partitions stop.',
      'npx flotilla topic config TOPIC --set retention.ms=86400000',
    ],
    [
      'FlotillaUnderReplicated',
      'warning',
      '10m',
      `max(flotilla_under_replicated_partitions{${own}}) > 0`,
      'Partitions have fewer replicas in sync than they should, for ten minutes.',
      HEALTH,
    ],
    [
      'FlotillaDiskFillsUp',
      'warning',
      '30m',
      `predict_linear(flotilla_disk_available_bytes{${own}}[6h], 86400) < 0`,
      'At this rate, the disk of broker {{ $labels.instance }} will be full within a day.',
      'npx flotilla topic config TOPIC --set retention.ms=86400000',
    ],
    [
      'FlotillaLeadersChangeOften',
      'warning',
      '10m',
      `sum(rate(flotilla_raft_elections_total{${own}}[5m])) > 0.1`,
      'Leaders change often: overload, a bad network or a slow disk.',
      'npx flotilla raft history TOPIC/PARTITION',
    ],
    [
      'FlotillaDiskSlow',
      'warning',
      '10m',
      `histogram_quantile(0.99, sum by (le, instance) (rate(flotilla_fsync_duration_seconds_bucket{${own}}[5m]))) > 0.1`,
      'The disk of broker {{ $labels.instance }} takes more than 0.1 s for one of 100 syncs, and every write waits for it.',
      'echo test | npx flotilla produce TOPIC --trace',
    ],
    [
      'FlotillaBrokerBusy',
      'warning',
      '10m',
      `nodejs_eventloop_lag_p99_seconds{${own}} > 0.25`,
      'Broker {{ $labels.instance }} is so busy that requests wait for it.',
      'npx flotilla leaders',
    ],
    [
      'FlotillaConsumerBehind',
      'warning',
      '5m',
      `max by (group, topic) (flotilla_group_lag_seconds{${own}}) > 300`,
      'Group {{ $labels.group }} has not read records of {{ $labels.topic }} that are older than five minutes.',
      'npx flotilla group describe {{ $labels.group }}',
    ],
    [
      'FlotillaCertificateEnds',
      'warning',
      '1h',
      `flotilla_certificate_end_timestamp_seconds{${own}} - time() < 14 * 86400`,
      'The certificate of broker {{ $labels.instance }} ends within two weeks. Put a new one in the place of its files.',
      HEALTH,
    ],
  ];
}

export function alertRules(job: string): AlertRule[] {
  return alertsOf(job).map(([alert, severity, duration, expr, summary, command]) => ({
    alert,
    expr,
    for: duration,
    labels: { severity },
    annotations: { summary, command },
  }));
}

export function prometheusRules(job: string): string {
  return stringify({ groups: [{ name: 'flotilla', rules: alertRules(job) }] }, { lineWidth: 0 });
}
