import type { Counter, Meter } from '../../platform/metrics.ts';
import type { ArchiveStatus } from '../../api/archive-status.ts';

interface Sources {
  readonly status: () => ArchiveStatus;
  readonly cacheBytes: () => number;
}

export function registerArchiveMetrics(
  meter: Meter,
  { status, cacheBytes }: Sources,
): { readonly uploadedBytes: Counter; readonly failures: Counter } {
  const gauge = (name: string, help: string, read: () => number): void =>
    meter.gauge(name, help, [], () => [{ labels: {}, value: read() }]);
  gauge(
    'flotilla_archive_lag_seconds',
    'How long the oldest record that is not archived has been waiting, in the partitions that this broker leads.',
    () => status().lagMs / 1000,
  );
  gauge(
    'flotilla_archive_healthy',
    '0 if this broker cannot use the archive, has stopped archiving a partition, or is more than three upload intervals behind.',
    () => Number(status().problem === undefined),
  );
  gauge(
    'flotilla_archive_size_bytes',
    'The size of the archived records of the partitions that this broker leads.',
    () => status().archivedBytes,
  );
  gauge(
    'flotilla_archive_cache_bytes',
    'The memory that downloads from the archive use.',
    cacheBytes,
  );
  return {
    uploadedBytes: meter.counter(
      'flotilla_archive_uploaded_bytes_total',
      'The size of the records that this broker has uploaded.',
    ),
    failures: meter.counter(
      'flotilla_archive_failures_total',
      'Uploads, downloads and other tasks of the archive that have failed.',
    ),
  };
}
