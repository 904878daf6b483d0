/** The loads of cloud-disk.ts and cloud-disk-simulated.ts. */
export interface DiskLoad {
  readonly name: string;
  readonly partitions: number;
  /** The batch size in bytes. With a value of 1, each record gets its own batch. */
  readonly batchBytes: number;
  readonly inFlight: number;
}

export const RECORD_BYTES = 950;
const KIB = 1024;

/**
 * The workloads to benchmark. The loads with 16 KiB and 256 KiB batches imitate a Java producer,
 * which has at most five batches in flight per partition.
 */
export const LOADS: Readonly<Record<string, DiskLoad>> = {
  many: { name: '100 partitions, 16 KiB', partitions: 100, batchBytes: 16 * KIB, inFlight: 500 },
  few: { name: '12 partitions, 16 KiB', partitions: 12, batchBytes: 16 * KIB, inFlight: 60 },
  small: { name: '100 partitions, 1 KiB', partitions: 100, batchBytes: 1, inFlight: 256 },
  one: { name: '1 partition, 16 KiB', partitions: 1, batchBytes: 16 * KIB, inFlight: 5 },
  large: { name: '1 partition, 256 KiB', partitions: 1, batchBytes: 256 * KIB, inFlight: 5 },
  single: { name: 'one record at a time', partitions: 1, batchBytes: 1, inFlight: 1 },
};
