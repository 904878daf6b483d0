/** The button and confirmation dialog for aborting a transaction. */
import { shellWord } from '../../base/shell-quoting.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { UserText } from '../components/untrusted-text.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { write } from '../broker-client/send-mutating-request.ts';
import type { TransactionRow } from './response-types.ts';

/**
 * Renders nothing if the transaction's outcome is already decided or its coordinator is unknown.
 */
export function AbortButton({
  row: { state, transactionalId, producerId, startedMs, mayAbort },
  onClick,
}: {
  readonly row: TransactionRow;
  readonly onClick: () => void;
}) {
  const isOpen = state === 'Ongoing' && startedMs !== undefined;
  if (!isOpen && state !== 'Hanging') return null;
  const [operation, target] =
    transactionalId === null
      ? ['alter', 'cluster']
      : ['write', `transactional-id ${shellWord(transactionalId)}`];
  return (
    <Button
      kind="link"
      label={`Abort the transaction of ${transactionalId ?? `producer ${producerId}`}`}
      whyNot={blockedReason(operation, target, mayAbort ? [operation] : [])}
      onClick={onClick}
    >
      Abort
    </Button>
  );
}

export function AbortTransaction({
  row,
  onClose,
}: {
  readonly row: TransactionRow;
  readonly onClose: () => void;
}) {
  const { transactionalId, text } = row;
  return (
    <FormDialog
      title={`Abort ${transactionalId ?? 'the hanging transaction'}?`}
      action="Abort the transaction"
      kind="danger"
      onClose={onClose}
      submit={() => abort(row)}
    >
      <p>
        <UserText text={text} />
      </p>
      <p>
        Consumers that use read_committed will never see its records.
        {transactionalId !== null && ' Its producer is fenced, and must restart.'}
      </p>
    </FormDialog>
  );
}

async function abort({
  transactionalId,
  startedMs,
  holds: [first],
}: TransactionRow): Promise<void> {
  if (transactionalId === null) {
    const { topic, partition, producerId, producerEpoch } = first!;
    const place = { topic, partition, producerId, producerEpoch };
    await write((broker) => broker.transaction({ kind: 'abort-hanging', ...place }));
    return;
  }
  const { wasOpen } = await write((broker) =>
    broker.transaction({ kind: 'terminate', transactionalId, startedMs: startedMs! }),
  );
  if (!wasOpen) throw new Error('The transaction has already ended, so nothing was aborted.');
}
