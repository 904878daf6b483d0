/**
 * Admin operations that change cluster membership or partition placement. Their request types are
 * defined in metadata/, and the controller executes them. On the wire, all of them use the `change`
 * field of ClusterRequest.
 */
import {
  decodeMetadataRequest,
  encodeMetadataRequest,
  type MetadataRequest,
  type MetadataRequestOf,
} from '../../metadata/controller-requests.ts';
import type { AuditDetails } from '../access-control/audit.ts';
import { operation, type Operation } from './define-admin-operation.ts';
import type { OperationContext } from './operation-context.ts';
import { DONE } from './codecs.ts';

type ChangeOf<Kind extends MetadataRequest['kind']> = Omit<MetadataRequestOf<Kind>, 'kind'>;

/**
 * Defines an admin operation that the controller executes. `detailsOf` returns the details for the
 * audit log, or undefined if nothing was changed. `awaitEffect` delays the response until the steps
 * that follow from the committed change are done.
 */
export function byController<Kind extends MetadataRequest['kind']>(
  kind: Kind,
  detailsOf: (change: ChangeOf<Kind>) => AuditDetails | undefined,
  awaitEffect?: (broker: OperationContext, change: ChangeOf<Kind>) => Promise<void>,
): Operation<ChangeOf<Kind>, void> {
  const requestOf = (change: ChangeOf<Kind>) =>
    ({ ...change, kind }) as unknown as MetadataRequestOf<Kind>;
  return operation({
    name: kind,
    needs: 'alter',
    request: {
      toWire: (change) => ({ change: encodeMetadataRequest(requestOf(change)) }),
      fromWire: ({ change }) => {
        const request = change == null ? undefined : decodeChange(change);
        return isOfKind(request, kind) ? request : undefined;
      },
    },
    answer: DONE,
    changesIn: (change) => {
      const details = detailsOf(change);
      return details === undefined ? [] : [['cluster-changed', { operation: kind, ...details }]];
    },
    execute: async (broker, change) => {
      await broker.changeMetadata(requestOf(change));
      await awaitEffect?.(broker, change);
    },
  });
}

const decoded = new WeakMap<Uint8Array, MetadataRequest>();

/** Each of these operations looks at the change in turn, and a long one is costly to decode. */
export function decodeChange(bytes: Uint8Array): MetadataRequest {
  const request = decoded.get(bytes) ?? decodeMetadataRequest(bytes);
  decoded.set(bytes, request);
  return request;
}

function isOfKind<Kind extends MetadataRequest['kind']>(
  request: MetadataRequest | undefined,
  kind: Kind,
): request is MetadataRequestOf<Kind> {
  return request?.kind === kind;
}
