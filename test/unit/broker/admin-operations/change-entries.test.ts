// Goal: once a change to ACLs, users or quotas is committed, the request must not return an error.
// Method: the change commits, and the metadata partition then loses its leader before this broker
// has caught up with the change.
import { expect, test } from 'vitest';
import { changeAcls } from '../../../../src/broker/admin-operations/acls.ts';
import type { OperationContext } from '../../../../src/broker/admin-operations/operation-context.ts';
import { changeEntries } from '../../../../src/broker/admin-operations/change-entries.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import type { Acl } from '../../../../src/model/acl.ts';
import { BrokerError } from '../../../../src/model/errors.ts';

const NOTHING = { set: [], removed: [] };
const ACL: Acl = {
  resource: 'topic',
  name: 'orders',
  pattern: 'literal',
  permission: 'allow',
  principal: 'User:alice',
  host: '*',
  operation: 'read',
};

function losingItsLeader() {
  let isCommitted = false;
  const change = async (): Promise<boolean> => (isCommitted = true);
  return {
    image: () => new MetadataImage(),
    changeEntries: async () => void (await change()),
    changeEntriesFrom: change,
    caughtUp: async () => {
      if (isCommitted) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    },
  } satisfies Partial<OperationContext>;
}

test('a user or quota change reports success once it is committed, even if the broker then cannot catch up with the metadata log', async () => {
  await expect(changeEntries(losingItsLeader(), () => NOTHING)).resolves.toBeUndefined();
});

test('a committed ACL change succeeds even if the broker then fails to catch up with the metadata log', async () => {
  await expect(changeAcls(losingItsLeader(), [ACL], () => NOTHING)).resolves.toBeUndefined();
});
