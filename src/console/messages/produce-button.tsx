import { useSignal } from '@preact/signals';
import { Button } from '../components/button.tsx';
import { blockedReason } from '../broker-client/permission-denied-reasons.ts';
import { ProduceDialog, type ProduceTarget } from './produce-dialog.tsx';
import type { ReadRecord } from './reader/read-record.ts';

/** If `record` is given, the form is prefilled to resend it. */
export function ProduceButton({
  target,
  record,
}: {
  readonly target: ProduceTarget;
  readonly record?: ReadRecord;
}) {
  const isOpen = useSignal(false);
  return (
    <>
      <Button
        whyNot={blockedReason('write', `topic ${target.topic}`, target.allowed)}
        onClick={() => (isOpen.value = true)}
      >
        {record === undefined ? 'Produce a record' : 'Send again'}
      </Button>
      {isOpen.value && (
        <ProduceDialog target={target} record={record} onClose={() => (isOpen.value = false)} />
      )}
    </>
  );
}
