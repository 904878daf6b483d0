/** Authorizes transaction requests with the same permissions as Kafka. */
import { unreachable } from '../../base/invariant.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type {
  AddRequest,
  TransactionRequest,
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponse,
  TransactionResponseOf,
} from '../../api/transaction/requests.ts';
import { refusalOf, topicOf, transactionalIdOf, type Access } from './authorizer-types.ts';
import { targetOf } from './acl/authorization-error.ts';

/**
 * Authorizes a transaction request, and then calls `ask` to execute it. That call happens before
 * the first await, so that requests stay in order.
 */
export async function authorizeTransactionRequest<Kind extends TransactionRequestKind>(
  access: Access,
  request: TransactionRequestOf<Kind>,
  ask: () => Promise<TransactionResponseOf<Kind>>,
): Promise<TransactionResponseOf<Kind>> {
  return (await allowed(access, request, ask)) as TransactionResponseOf<Kind>;
}

async function allowed(
  access: Access,
  request: TransactionRequest,
  ask: () => Promise<TransactionResponse>,
): Promise<TransactionResponse> {
  switch (request.kind) {
    case 'init':
    case 'end':
      access.check('write', transactionalIdOf(request));
      return ask();
    case 'add':
      return add(access, request, ask);
    case 'terminate': {
      // Write permission on the transactional id is enough to abort its transaction, because that
      // permission would also let the client take over the id.
      access.check('write', transactionalIdOf(request));
      const response = await ask();
      access.changed('cluster-changed', {
        operation: 'abort',
        resource: targetOf(transactionalIdOf(request)),
      });
      return response;
    }
    case 'describe': {
      access.check('describe', transactionalIdOf(request));
      const response = (await ask()) as TransactionResponseOf<'describe'>;
      return {
        ...response,
        partitions: response.partitions.filter((tp) => access.allows('describe', topicOf(tp))),
      };
    }
    case 'list': {
      access.checkCurrent?.();
      const { transactions } = (await ask()) as TransactionResponseOf<'list'>;
      const shown = transactions.filter((one) => access.allows('describe', transactionalIdOf(one)));
      return { kind: 'list', transactions: shown };
    }
    case 'abort-hanging': {
      access.check('alter', { kind: 'cluster' });
      const response = await ask();
      const { producerId } = request;
      access.changed('cluster-changed', {
        operation: 'abort',
        partition: showTopicPartition(request),
        producerId,
      });
      return response;
    }
    case 'admit':
    case 'mark':
      throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED', 'Only brokers can send this request.');
    default:
      return unreachable(request);
  }
}

async function add(
  access: Access,
  request: AddRequest,
  ask: () => Promise<TransactionResponse>,
): Promise<TransactionResponse> {
  access.check('write', transactionalIdOf(request));
  if (request.groupId !== undefined) access.check('read', { kind: 'group', name: request.groupId });
  const refused = request.partitions.flatMap(({ topic, partition }) => {
    const rejection = refusalOf(access, 'write', topicOf({ topic }));
    return rejection === undefined ? [] : [{ topic, partition, error: rejection.errorName }];
  });
  return refused.length === 0 ? ask() : { kind: 'add', refused };
}
