/** One replica of a partition of `__transaction_state`: the image of its log, and on the leader the coordinator. */
import type { Host } from '../../host/host.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { StateMachine } from '../../partition/state-machine.ts';
import { iterateRecords } from '../../record/records.ts';
import { TransactionImage } from '../../transaction/image.ts';
import { Incumbency } from '../coordinator/incumbency.ts';
import {
  TransactionOffice,
  type TransactionOfficeModules,
  type TransactionOfficeOptions,
} from './transaction-office.ts';

const NO_BYTES = new Uint8Array();

export class TransactionReplica implements StateMachine {
  readonly incumbency: Incumbency<TransactionOffice>;
  private image = new TransactionImage();

  constructor(
    id: PartitionId,
    options: TransactionOfficeOptions,
    modules: TransactionOfficeModules & { readonly host: Host },
  ) {
    this.incumbency = new Incumbency({
      clock: modules.clock,
      replica: () => modules.host.replica(partitionKey(id)),
      open: (replica, ended) =>
        new TransactionOffice(replica, this.image, options, { ...modules, ended }),
    });
  }

  apply(batch: Uint8Array): void {
    for (const { key, value } of iterateRecords(batch)) this.image.replay(key ?? NO_BYTES, value);
    this.incumbency.office?.applied(batch);
  }

  snapshot(): Uint8Array {
    return this.image.snapshot();
  }

  restore(state: Uint8Array): void {
    this.image = TransactionImage.fromSnapshot(state);
  }

  officeChanged(): void {
    this.incumbency.changed();
  }
}
