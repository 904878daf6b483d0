/**
 * Creates users with ACLs on a simulated cluster. Each user gets a broker API that enforces the
 * user's permissions, as a real connection would.
 */
import { accessOf, type Access } from '../../src/broker/access-control/authorizer-types.ts';
import { guarded } from '../../src/broker/access-control/authorize.ts';
import type { LocalBroker } from '../../src/cluster/local-broker.ts';
import { createAcls } from '../../src/broker/admin-operations/create-acls.ts';
import type { Grant, Principal } from '../../src/model/principal.ts';
import { acl } from '../unit/broker/access-control/acl/acls.ts';
import { pause, type World } from './sim-broker.ts';

export interface User {
  readonly broker: LocalBroker;
  readonly access: Access;
}

/**
 * Creates a user with the given permissions, such as `read topic orders`. A resource name that ends
 * in `*` is treated as a prefix.
 */
export async function userWith(
  { cluster, simulation }: World,
  name: string,
  permissions: readonly string[],
  grants?: readonly Grant[],
): Promise<User> {
  const { broker, authorizer } = cluster.node(1);
  await broker.ask(
    createAcls,
    permissions.map((permission) => acl(`allow User:${name} ${permission}`)),
  );
  await pause(simulation, 200);
  const principal: Principal = {
    name,
    shownBy: 'password',
    host: '10.0.0.1',
    door: 'kafka',
    listener: 'SASL_SSL',
    ...(grants && { grants }),
  };
  const access = accessOf(authorizer, () => principal);
  return { broker: guarded(broker, access), access };
}
