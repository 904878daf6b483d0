/** Checks the clock, disk and limits that a broker reports. */
import {
  describeLimit,
  LIMIT_NAMES,
  LIMIT_USAGE_METRIC,
  LIMIT_WARNING_RATIO,
  STATE_BYTES_METRIC,
  STATE_LIMIT_METRIC,
} from '../../api/views/limits.ts';
import { STATE_KIND_NAMES, type StateUsage } from '../../model/state-limit.ts';
import { showBytes, showCount } from '../../base/format-units.ts';
import type { SelfDescription } from '../../broker/admin-operations/describe-local-broker.ts';
import { ok, problem, type Check } from './check-result.ts';
import { MetricsText } from './metrics-text.ts';
import { clockAheadMs } from '../../cluster/time/cluster-time.ts';

/** Name prefixes of the metrics that the checks need. */
export const NEEDED_METRICS: readonly string[] = [
  'flotilla_certificate_',
  'flotilla_disk_',
  'flotilla_fsync_duration_seconds',
  LIMIT_USAGE_METRIC,
  STATE_BYTES_METRIC,
  STATE_LIMIT_METRIC,
  'flotilla_archive_healthy',
  'process_max_fds',
  'process_open_fds',
];

const CERTIFICATE_MS_MIN = 14 * 86_400_000;
const CLOCK_MS_MAX = 2000;
const FREE_SHARE_MIN = 0.1;
const SYNC_SECONDS_MAX = 0.1;
const OPEN_SHARE_MAX = 0.8;
/**
 * The check reports a problem if the open file limit is below this fraction of `connections.max`.
 * For example, 20,000 allowed connections require a limit of at least 10,000. The check does not
 * require the full number, because a broker rarely reaches `connections.max`.
 */
const CLIENTS_SHARE_MIN = 0.5;

/** By the state of the archive, which follows `retention.ms` too. */
const DISK_ADVICE = {
  none: 'free up space, or delete old records: npx flotilla topic config TOPIC --set retention.ms=86400000',
  possible:
    'free up space, or lower retention.ms, which also deletes records from the backup; a tiered topic keeps its history with: npx flotilla topic config TOPIC --set local.retention.ms=86400000',
  failing:
    'free up space, and repair the archive, without which tiered topics cannot drop segments: npx flotilla archive status',
};

export interface QueriedBroker {
  readonly self: SelfDescription;
  /**
   * The local times at which the request was sent and the response arrived. The broker read its own
   * clock in between.
   */
  readonly askedMs: number;
  readonly answeredMs: number;
}

export function brokerChecks(asked: QueriedBroker): Check[] {
  const { self } = asked;
  const metrics = new MetricsText(self.metrics);
  return [
    ...checkReady(self),
    checkClock(asked),
    ...diskSpace(self.nodeId, metrics),
    ...diskSpeed(self.nodeId, metrics),
    ...openFiles(self, metrics),
    ...nearLimits(self.nodeId, metrics),
    ...certificateChain(self.nodeId, metrics),
  ];
}

function certificateChain(broker: number, metrics: MetricsText): Check[] {
  const seconds = metrics.value('flotilla_certificate_end_timestamp_seconds');
  if (seconds === undefined) return [];
  const name = `${metrics.label('flotilla_certificate_info') ?? 'certificate'} of broker ${broker}`;
  return [expiryCheck({ name, endsAtMs: seconds * 1000 }, broker)];
}

export function expiryCheck(
  { name, endsAtMs }: { readonly name: string; readonly endsAtMs: number },
  broker?: number,
): Check {
  const where = { name: 'certificate', ...(broker !== undefined && { broker }) };
  const date = new Date(endsAtMs).toISOString().slice(0, 10);
  if (endsAtMs - Date.now() >= CERTIFICATE_MS_MIN)
    return ok(where, `The ${name} is valid until ${date}.`);
  return problem(
    where,
    `The ${name} is valid only until ${date}.`,
    'replace it as in docs/operate/certificates.md.',
  );
}

function checkReady({ nodeId: broker, notReady }: SelfDescription): Check[] {
  const [first] = notReady;
  if (first === undefined) return [ok({ name: 'ready', broker }, 'It serves all its partitions.')];
  const next = 'see what is wrong: npx flotilla cluster health';
  return [problem({ name: 'ready', broker }, `Broker ${broker} is not ready: ${first}`, next)];
}

function checkClock({ self, ...asked }: QueriedBroker): Check {
  const { nodeId: broker, timeMs } = self;
  const aheadMs = clockAheadMs(timeMs, asked);
  const where = { name: 'clock', broker };
  if (Math.abs(aheadMs) <= CLOCK_MS_MAX) return ok(where, "Its clock matches this machine's.");
  const how = `${(Math.abs(aheadMs) / 1000).toFixed(1)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  return problem(
    where,
    `The clock of broker ${broker} is ${how} this machine's; retention, tokens and certificates need the right time.`,
    'synchronize both machines with the same NTP servers.',
  );
}

function diskSpace(broker: number, metrics: MetricsText): Check[] {
  const free = metrics.value('flotilla_disk_available_bytes');
  const size = metrics.value('flotilla_disk_size_bytes');
  if (free === undefined || size === undefined) return [];
  const isHealthy = metrics.value('flotilla_archive_healthy');
  const archive = isHealthy === undefined ? 'none' : isHealthy ? 'possible' : 'failing';
  return [diskSpaceCheck({ free, size }, broker, archive)];
}

export function diskSpaceCheck(
  { free, size }: { readonly free: number; readonly size: number },
  broker?: number,
  archive: keyof typeof DISK_ADVICE = 'possible',
): Check {
  const where = broker === undefined ? { name: 'disk-space' } : { name: 'disk-space', broker };
  const left = `${showBytes(free)} of ${showBytes(size)} are free`;
  if (free / size >= FREE_SHARE_MIN) return ok(where, `${left}.`);
  const whose = broker === undefined ? 'the data directory' : `broker ${broker}`;
  return problem(
    where,
    `The disk of ${whose} is almost full: ${left}. A full disk stops its partitions.`,
    DISK_ADVICE[archive],
  );
}

function diskSpeed(broker: number, metrics: MetricsText): Check[] {
  const seconds = metrics.quantile('flotilla_fsync_duration_seconds', 0.99);
  if (seconds === undefined) return [];
  const where = { name: 'disk-speed', broker };
  const most = Number.isFinite(seconds) ? `at most ${seconds * 1000} ms` : 'more than 10 s';
  const finding = `99% of syncs took ${most}`;
  if (seconds <= SYNC_SECONDS_MAX) return [ok(where, `${finding}.`)];
  return [
    problem(
      where,
      `The disk of broker ${broker} is slow: ${finding}, and every write waits for them.`,
      'put the data directory on a dedicated disk, ideally an SSD with power-loss protection.',
    ),
  ];
}

function stateUsageIn(metrics: MetricsText): StateUsage | undefined {
  const bytesMax = metrics.value(STATE_LIMIT_METRIC);
  if (bytesMax === undefined) return undefined;
  const bytesOf = (kind: string) => metrics.value(`${STATE_BYTES_METRIC}{kind="${kind}"}`) ?? 0;
  return {
    bytesMax,
    bytes: Object.fromEntries(STATE_KIND_NAMES.map((kind) => [kind, bytesOf(kind)])),
  };
}

function nearLimits(broker: number, metrics: MetricsText): Check[] {
  return LIMIT_NAMES.flatMap((limit) => {
    const ratio = metrics.value(`${LIMIT_USAGE_METRIC}{limit="${limit}"}`) ?? 0;
    if (ratio < LIMIT_WARNING_RATIO) return [];
    const { subject, effect, advice } = describeLimit(limit, stateUsageIn(metrics));
    return problem(
      { name: 'limits', broker },
      `Broker ${broker} has used ${Math.round(100 * ratio)}% of its limit on ${subject}. At the limit, ${effect}.`,
      `${advice}.`,
    );
  });
}

/** Each client connection and each open segment needs a file descriptor. */
function openFiles({ nodeId: broker, settings }: SelfDescription, metrics: MetricsText): Check[] {
  const open = metrics.value('process_open_fds');
  const max = metrics.value('process_max_fds');
  if (open === undefined || max === undefined) return [];
  const clients = Number(settings.find(({ name }) => name === 'connections.max')?.value ?? 0);
  const where = { name: 'open-files', broker };
  const used = `${showCount(open)} of ${showCount(max)} are open`;
  if (max >= CLIENTS_SHARE_MIN * clients && open < OPEN_SHARE_MAX * max)
    return [ok(where, `${used}.`)];
  return [
    problem(
      where,
      `Broker ${broker} may run out of open files: ${used}, and connections.max allows ${showCount(clients)} clients.`,
      `raise the limit to ${showCount(Math.max(65_536, 2 * clients))} (LimitNOFILE in systemd, --ulimit nofile in Docker, else ulimit -n), or lower connections.max.`,
    ),
  ];
}
