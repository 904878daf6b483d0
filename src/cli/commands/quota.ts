/** `quota set`, `remove` and `list`: per-broker limits for users and client ids. */
import { InvalidArgumentError, type Command } from 'commander';
import { changeQuotas } from '../../broker/admin-operations/change-quotas.ts';
import { listQuotas } from '../../broker/admin-operations/list-quotas.ts';
import { WILDCARD } from '../../model/acl.ts';
import {
  isQuotaLimit,
  QUOTA_LIMITS,
  type Quota,
  type QuotaChange,
  type QuotaEntity,
} from '../../model/quotas.ts';
import { CliError } from '../cli-error.ts';
import {
  addReadingOptions,
  changeCluster,
  printResult,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import type { Column } from '../output/table.ts';

type Limits = QuotaChange['limits'];

const COLUMNS: readonly Column<Quota>[] = [
  { head: 'USER', cell: ({ user }) => showName(user) },
  { head: 'CLIENT', cell: ({ clientId }) => showName(clientId) },
  { head: 'LIMITS', cell: ({ limits }) => showLimits(limits) },
];

interface EntityOptions extends ReadingOptions {
  readonly forUser?: string;
  readonly forClient?: string;
}

export function registerQuota(program: Command): void {
  const quota = program
    .command('quota')
    .description('manage the quotas of users and clients, which apply per broker');
  addEntityOptions(
    quota
      .command('set')
      .description('set limits; other limits stay unchanged')
      .argument('<limit=value...>', QUOTA_LIMITS.join(', '), collectLimit),
  ).action(async (limits: Limits, options: EntityOptions) => {
    const entity = entityOf(options);
    await changeCluster(options, (broker) => broker.ask(changeQuotas, [{ ...entity, limits }]));
    await printResult(
      options,
      { ...entity, limits },
      `Set for ${showEntity(entity)}: ${showLimits(limits)}`,
    );
  });
  addEntityOptions(
    quota.command('remove').description('remove all quotas of a user or client'),
  ).action(async (options: EntityOptions) => {
    const entity = entityOf(options);
    const limits = Object.fromEntries(QUOTA_LIMITS.map((name) => [name, null]));
    await changeCluster(options, (broker) => broker.ask(changeQuotas, [{ ...entity, limits }]));
    await printResult(options, entity, `Removed all quotas for ${showEntity(entity)}.`);
  });
  addReadingOptions(quota.command('list').description('list all quotas')).action(
    async (options: ReadingOptions) => {
      const quotas = await readFromCluster(options, (broker) => broker.ask(listQuotas, {}));
      await printRows(options.format, COLUMNS, quotas);
    },
  );
}

function addEntityOptions(command: Command): Command {
  return addReadingOptions(
    command
      .option('--for-user <name>', "'*' for each user without a quota of its own")
      .option('--for-client <id>', "a client id; '*' for each client without a quota of its own"),
  );
}

function collectLimit(text: string, collected: Limits = {}): Limits {
  const [name = '', value = ''] = text.split('=');
  if (!isQuotaLimit(name)) {
    throw new InvalidArgumentError(`The limits are ${QUOTA_LIMITS.join(', ')}.`);
  }
  if (!(Number(value) > 0 && Number(value) < Infinity)) {
    throw new InvalidArgumentError(`It must look like ${name}=1000000.`);
  }
  return { ...collected, [name]: Number(value) };
}

function entityOf({ forUser: user, forClient: client }: EntityOptions): QuotaEntity {
  if (user === undefined && client === undefined) {
    throw new CliError(
      'No user or client was specified.',
      'add --for-user NAME, --for-client ID, or both.',
    );
  }
  const nameOf = (text: string): string | null => (text === WILDCARD ? null : text);
  return {
    ...(user === undefined ? {} : { user: nameOf(user) }),
    ...(client === undefined ? {} : { clientId: nameOf(client) }),
  };
}

function showName(name: string | null | undefined): string | undefined {
  return name === null ? WILDCARD : name;
}

function showEntity({ user, clientId }: QuotaEntity): string {
  const parts = [
    ...(user === undefined ? [] : [`user ${showName(user)}`]),
    ...(clientId === undefined ? [] : [`client ${showName(clientId)}`]),
  ];
  return parts.join(', ');
}

function showLimits(limits: Limits): string {
  return Object.entries(limits)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}
