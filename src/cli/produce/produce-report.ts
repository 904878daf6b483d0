/** Counts the outcomes of the records, and prints the summary line. */
import type { Acks } from '../../api/broker-api.ts';
import { countOf, showBytes, showCount } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { FRAME_BYTES_DEFAULT } from '../../model/frame-size.ts';
import { problemOf } from '../../model/problem.ts';

export interface RejectedBatch {
  readonly firstLine: number;
  readonly lastLine: number;
  readonly recordCount: number;
  readonly reason: string;
}

/**
 * The summary shows a rate only if there are at least this many records. With fewer records, the
 * rate would only reflect the time taken to connect.
 */
const RATED_RECORDS_MIN = 1000;

const ERROR_MESSAGES_MAX = 20;

const MIB = 1024 * 1024;
/** No topic accepts more. */
const MESSAGE_MIB_MAX = 64;
/** Room for the header of a batch, and for a key and headers from the command line. */
const OVERHEAD_BYTES = 16 * 1024;

interface OffsetRange {
  first: number;
  last: number;
}

const WAITED_FOR: Readonly<Record<Acks, string>> = {
  [-1]: 'synced on a majority',
  1: 'written on the leader only, may still be lost',
  0: 'sent without acknowledgement',
};

export class ProduceReport {
  /**
   * The number of input lines read and the total size of their values, including lines that failed.
   */
  lines = 0;
  bytes = 0;
  acknowledgedRecords = 0;
  unconfirmedRecords = 0;
  /** Lines that were not sent, plus records that a broker rejected. */
  rejectedRecords = 0;
  /** Records in all batches sent so far, regardless of outcome. */
  sentRecords = 0;
  /** Sent records that were acknowledged, rejected, or sent with acks=0. */
  settledRecords = 0;
  /** Why the last attempt failed. Undefined once a batch has completed. */
  lastErrorMessage: string | undefined;
  readonly ranges = new Map<number, OffsetRange>();

  private blankLines = 0;
  private errorMessages = 0;
  private advisedMib = 0;
  private readonly topic: string;
  private readonly acks: Acks;
  private readonly printNotice: (line: string) => void;

  constructor(topic: string, acks: Acks, printNotice: (line: string) => void) {
    this.topic = topic;
    this.acks = acks;
    this.printNotice = printNotice;
  }

  /** Records that were read but are neither written nor rejected yet. */
  get unsettledRecords(): number {
    const settled = this.acknowledgedRecords + this.unconfirmedRecords + this.rejectedRecords;
    return this.lines - this.blankLines - settled;
  }

  sending(recordCount: number): void {
    this.sentRecords += recordCount;
  }

  hindered(error: unknown): void {
    this.lastErrorMessage = problemOf(error).text;
  }

  /**
   * `offsets` is undefined for a duplicate batch so old that the broker no longer remembers its
   * offsets.
   */
  acknowledged(
    partition: number,
    recordCount: number,
    offsets: { readonly baseOffset: number; readonly lastOffset: number } | undefined,
  ): void {
    this.acknowledgedRecords += recordCount;
    this.settle(recordCount);
    if (offsets === undefined) return;
    const range = this.ranges.get(partition);
    if (range === undefined) {
      this.ranges.set(partition, { first: offsets.baseOffset, last: offsets.lastOffset });
    } else {
      range.first = Math.min(range.first, offsets.baseOffset);
      range.last = Math.max(range.last, offsets.lastOffset);
    }
  }

  unconfirmed(recordCount: number): void {
    this.unconfirmedRecords += recordCount;
    this.settle(recordCount);
  }

  refused(batch: RejectedBatch): void {
    this.rejectedRecords += batch.recordCount;
    this.settle(batch.recordCount);
    const lines =
      batch.firstLine === batch.lastLine
        ? `Line ${batch.firstLine}`
        : `${batch.recordCount} records of lines ${batch.firstLine} to ${batch.lastLine}`;
    this.printError(`${lines}: rejected: ${batch.reason}`);
  }

  /** Counts a blank line in JSON input. Such a line produces no record. */
  blankLine(): void {
    this.blankLines += 1;
  }

  lineRejected(line: number, why: string): void {
    this.rejectedRecords += 1;
    this.printError(`Line ${line}: ${why}. It was not sent.`);
  }

  lineTooLong(line: number, sizeBytes: number, limitBytes: number): void {
    this.rejectedRecords += 1;
    this.printError(
      `Line ${line}: MESSAGE_TOO_LARGE: it has ${sizeBytes} bytes; the limit is ${limitBytes}. It was not sent.`,
    );
  }

  /** Says how to make the topic accept this size, unless earlier advice covers it. */
  adviseLargerLimit(sizeBytes: number): void {
    const mib = mibFor(sizeBytes);
    if (mib <= this.advisedMib) return;
    this.advisedMib = mib;
    this.printNotice(largerLimitAdvice(this.topic, sizeBytes));
  }

  /** Limits the number of messages, because every line of a file may have the same error. */
  private printError(line: string): void {
    this.errorMessages += 1;
    if (this.errorMessages <= ERROR_MESSAGES_MAX) this.printNotice(line);
    else if (this.errorMessages === ERROR_MESSAGES_MAX + 1) {
      this.printNotice('More lines were rejected; from now on, they are only counted.');
    }
  }

  private settle(recordCount: number): void {
    this.settledRecords += recordCount;
    this.lastErrorMessage = undefined;
  }

  /**
   * Formats the summary line, such as `200,000 records, 9.5 MB in 1.2 s (166,667 records/s), synced
   * on a majority; demo/0: offsets 0 to 199999`.
   */
  summary(seconds: number): string {
    const delivered = this.acknowledgedRecords + this.unconfirmedRecords;
    const rate = showCount(Math.round(delivered / Math.max(seconds, 0.001)));
    const speed = delivered < RATED_RECORDS_MIN ? '' : ` (${rate} records/s)`;
    const how = delivered === 0 ? '' : `, ${WAITED_FOR[this.acks]}`;
    const parts = [
      `${countOf(delivered, 'record')}, ${showBytes(this.bytes)} in ${seconds.toFixed(1)} s${speed}${how}`,
    ];
    for (const [partition, range] of [...this.ranges].sort((a, b) => a[0] - b[0])) {
      parts.push(`${this.topic}/${partition}: offsets ${range.first} to ${range.last}`);
    }
    if (this.rejectedRecords > 0) parts.push(`${showCount(this.rejectedRecords)} not written`);
    return parts.join('; ');
  }
}

function mibFor(sizeBytes: number): number {
  return Math.min(Math.ceil((sizeBytes + OVERHEAD_BYTES) / MIB), MESSAGE_MIB_MAX);
}

export function largerLimitAdvice(topic: string, sizeBytes: number): string {
  const mib = mibFor(sizeBytes);
  if (mib === MESSAGE_MIB_MAX)
    return `max.message.bytes must be below ${mib} MiB, so split the record.`;
  const exceedsFrame = mib * MIB > FRAME_BYTES_DEFAULT;
  const also = exceedsFrame ? "the brokers' frame.max.bytes and " : '';
  const words = shellOperand(topic, `--set max.message.bytes=${mib}MiB`);
  return `To allow a record of ${showBytes(sizeBytes)}, raise ${also}the topic's max.message.bytes: npx flotilla topic config ${words}`;
}
