/** The table of quotas, which are per-broker limits for users and client ids. */
import { useSignal } from '@preact/signals';
import { quotaToWire } from '../../api/wire/quota-codec.ts';
import { WILDCARD } from '../../model/acl.ts';
import { QUOTA_LIMITS, type Quota, type QuotaEntity, type QuotaLimit } from '../../model/quotas.ts';
import { Button } from '../components/button.tsx';
import { FormDialog } from '../components/form-dialog.tsx';
import { Table, type Column } from '../components/table.tsx';
import type { BlockedReason } from '../broker-client/permission-denied-reasons.ts';
import { administer } from '../broker-client/call-admin-operation.ts';
import { bytesPerSecond } from '../format-values.ts';
import {
  entityKey,
  limitFields,
  limitsFrom,
  rejectDuplicate,
  showEntityName,
} from './limit-fields.ts';

export function Limits({
  quotas,
  user,
  whyNot,
}: {
  readonly quotas: readonly Quota[];
  /** The user whose quotas the table shows, if it is limited to a single user. */
  readonly user?: string;
  readonly whyNot: BlockedReason | undefined;
}) {
  const open = useSignal<Quota | 'new' | undefined>(undefined);
  const onClose = (): void => void (open.value = undefined);
  const columns: readonly Column<Quota>[] = [
    ...(user === undefined
      ? [{ title: 'User', value: (one: Quota) => showEntityName(one.user, 'user'), weight: 1.6 }]
      : []),
    {
      title: 'Client',
      value: ({ clientId }) => showEntityName(clientId, 'program'),
      weight: 1.6,
    },
    rateColumn('Produce', 'producer_byte_rate'),
    rateColumn('Consume', 'consumer_byte_rate'),
    {
      title: 'Request time',
      value: ({ limits }) => limits.request_percentage,
      cell: ({ limits }) =>
        limits.request_percentage === undefined ? 'no limit' : `${limits.request_percentage} %`,
      isNumber: true,
      isExtra: true,
    },
    {
      title: 'Change',
      value: () => undefined,
      cell: (quota) => (
        <Button
          kind="link"
          label={`Change the quota for ${entityText(quota)}`}
          whyNot={whyNot}
          onClick={() => (open.value = quota)}
        >
          Change
        </Button>
      ),
      weight: 0.9,
    },
  ];
  return (
    <>
      <Table
        label="Quotas"
        {...(user === undefined ? { noun: 'quota' } : {})}
        rows={quotas}
        columns={columns}
        keyOf={entityKey}
        isWide={quotas.length > 0}
        empty={
          user === undefined
            ? 'There are no quotas.'
            : 'This user has no quotas of its own. Default quotas still apply.'
        }
      />
      <div class="below-table">
        <Button whyNot={whyNot} onClick={() => (open.value = 'new')}>
          New quota
        </Button>
      </div>
      {open.value !== undefined && (
        <LimitDialog
          quota={open.value === 'new' ? undefined : open.value}
          {...{ quotas, user, onClose }}
        />
      )}
    </>
  );
}

function rateColumn(title: string, limit: QuotaLimit): Column<Quota> {
  return {
    title,
    value: ({ limits }) => limits[limit],
    cell: ({ limits }) =>
      limits[limit] === undefined ? 'no limit' : bytesPerSecond(limits[limit]),
    isNumber: true,
  };
}

function entityText({ user, clientId }: QuotaEntity): string {
  return [
    ...(user === undefined ? [] : [`user ${user ?? WILDCARD}`]),
    ...(clientId === undefined ? [] : [`client ${clientId ?? WILDCARD}`]),
  ].join(', ');
}

function LimitDialog({
  quota,
  quotas,
  user,
  onClose,
}: {
  readonly quota: Quota | undefined;
  readonly quotas: readonly Quota[];
  readonly user: string | undefined;
  readonly onClose: () => void;
}) {
  return (
    <FormDialog
      title={quota === undefined ? 'New quota' : `Quota for ${entityText(quota)}`}
      action={quota === undefined ? 'Set' : 'Change'}
      onClose={onClose}
      submit={async (text) => {
        const change = limitsFrom(text, quota ?? (user ? { user } : undefined));
        if (quota === undefined) rejectDuplicate(change, quotas);
        await administer({ changeQuotas: { quotas: [quotaToWire(change)] } });
      }}
    >
      {quota === undefined && (
        <div class="side-by-side">
          {user === undefined && (
            <label>
              User
              <input name="user" autofocus autocomplete="off" placeholder="any; * for each" />
            </label>
          )}
          <label>
            Client id
            <input name="clientId" autocomplete="off" placeholder="any; * for each" />
          </label>
        </div>
      )}
      <div class="side-by-side">
        {QUOTA_LIMITS.map((name) => (
          <label key={name}>
            {limitFields[name].label}
            <input
              name={name}
              type="number"
              min={0}
              step="any"
              placeholder="no limit"
              defaultValue={limitFields[name].show(quota?.limits[name])}
            />
          </label>
        ))}
      </div>
      <p class="quiet">
        Quotas apply per broker. A client that exceeds one is throttled, and no data is lost. Leave
        a field empty for no limit.
      </p>
    </FormDialog>
  );
}
