import type { BrokerApi } from '../../api/broker-api.ts';
import { nearestName } from '../../base/nearest-name.ts';
import { CliError } from '../cli-error.ts';

/** Has its own class, so that the CLI can recognize it and suggest a group with a similar name. */
export class UnknownGroup extends CliError {
  readonly groupId: string;

  constructor(groupId: string, nearest?: string) {
    const hint = nearest === undefined ? '' : `; the nearest name is ${JSON.stringify(nearest)}`;
    super(
      `There is no group "${groupId}"${hint}.`,
      'list the groups with: npx flotilla group list',
    );
    this.groupId = groupId;
  }
}

export async function suggestGroup(
  broker: BrokerApi,
  { groupId }: UnknownGroup,
): Promise<CliError> {
  const { groups } = await broker.group<'list'>({ kind: 'list', allowsPartial: true });
  const names = groups.map((group) => group.groupId).filter((name) => name !== groupId);
  return new UnknownGroup(groupId, nearestName(groupId, names));
}
