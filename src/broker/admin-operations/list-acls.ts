import { aclOf, filterOf, findAcls } from './acls.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

export const listAcls = operation({
  name: 'list-acls',
  needs: 'describe',
  request: requestIn('listAcls', filterOf, (filter) => filter),
  answer: responseIn(
    'acls',
    ({ acls }) => (acls ?? []).map(aclOf),
    (acls) => ({ acls }),
  ),
  execute: async (broker, filter) => {
    // Catch up with the metadata first, so that a client sees a change that it has just made
    // through another broker.
    await broker.caughtUp();
    return findAcls(broker, filter);
  },
});
