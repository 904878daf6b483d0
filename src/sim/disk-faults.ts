import { DiskFault, type DiskFaultKind } from '../platform/disk.ts';

export type DiskOperation =
  | 'makeDirectory'
  | 'list'
  | 'open'
  | 'size'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'close'
  | 'rename'
  | 'remove'
  | 'removeDirectory'
  | 'syncDirectory'
  | 'lock';

interface PlannedFault {
  readonly operation: DiskOperation;
  readonly pathPart: string;
  readonly kind: DiskFaultKind;
  /** How many matching operations succeed before the fault strikes. */
  passes: number;
  readonly isLasting: boolean;
}

/** The disk faults that a test has injected. */
export class DiskFaults {
  private planned: PlannedFault[] = [];

  add(fault: PlannedFault): void {
    this.planned.push(fault);
  }

  clear(): void {
    this.planned = [];
  }

  /** Returns the fault with which this operation must fail, if any. */
  take(operation: DiskOperation, path: string): DiskFault | undefined {
    for (const fault of this.planned) {
      if (fault.operation !== operation || !path.includes(fault.pathPart)) continue;
      if (fault.passes > 0) {
        fault.passes -= 1;
        continue;
      }
      if (!fault.isLasting) this.planned.splice(this.planned.indexOf(fault), 1);
      return new DiskFault(fault.kind, path, `${operation} ${path}: simulated ${fault.kind}`);
    }
    return undefined;
  }
}
