import type { Command } from 'commander';
import { changeUsers } from '../../broker/admin-operations/alter-user-credentials.ts';
import { listAcls } from '../../broker/admin-operations/list-acls.ts';
import { listUsers } from '../../broker/admin-operations/list-users.ts';
import { showAcl } from '../../broker/access-control/acl/format-acl.ts';
import { showUser, WILDCARD, type Acl } from '../../model/acl.ts';
import {
  SCRAM_MECHANISMS,
  userNameFault,
  type UserEntry,
} from '../../model/scram-user-credentials.ts';
import { credentialOf } from '../../security/scram-password-hashing.ts';
import type { BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm, isInteractive, type ConfirmOptions } from '../confirm.ts';
import { newPassword } from '../read-new-password.ts';
import {
  addReadingOptions,
  changeCluster,
  printResult,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import type { Column } from '../output/table.ts';

const COLUMNS: readonly Column<UserEntry>[] = [
  { head: 'USER', cell: ({ user }) => user },
  { head: 'MECHANISM', cell: ({ mechanism }) => mechanism },
  { head: 'ITERATIONS', cell: ({ iterations }) => iterations },
];

export function registerUser(program: Command): void {
  const user = program.command('user').description('manage who can log in with a password');
  registerAdd(user);
  registerList(user);
  registerRemove(user);
}

function registerAdd(user: Command): void {
  const command = user
    .command('add')
    .description('add a user, or change its password')
    .argument('<name>')
    .option(
      '--new-password-file <file>',
      'file that contains the password (default: prompt for it, or read standard input)',
    );
  type Options = ReadingOptions & ConfirmOptions & { newPasswordFile?: string };
  addYesOption(addReadingOptions(command)).action(async (name: string, options: Options) => {
    const fault = userNameFault(name);
    if (fault !== undefined) throw new CliError(fault, 'choose another name.');
    const isKnown = (await entriesOf(name, options)).length > 0;
    if (isKnown) {
      const question = `User ${name} already exists. With a new password, its clients can no longer log in. Change it?`;
      await confirm(question, { ...options, refused: 'Nothing was changed.' });
    }
    const password = await newPassword(name, options.newPasswordFile);
    const set = await Promise.all(
      SCRAM_MECHANISMS.map(async (mechanism) => {
        return { user: name, mechanism, credential: await credentialOf(mechanism, password) };
      }),
    );
    const change = { set, removed: [], ...(isInteractive(options) && { exist: isKnown }) };
    await changeCluster(options, (broker) => broker.ask(changeUsers, change));
    await printResult(
      options,
      { user: name, isNew: !isKnown },
      isKnown ? `Changed the password of ${name}.` : `Added the user ${name}.`,
    );
    if (name.startsWith('User:'))
      printNotice(`"User:" is part of this name, so ACLs must call the user User:${name}.`);
  });
}

function registerList(user: Command): void {
  const command = user.command('list').description('list the users and how they can log in');
  addReadingOptions(command).action(async (options: ReadingOptions) => {
    await printRows(options.format, COLUMNS, await readUsers(options));
  });
}

function registerRemove(user: Command): void {
  const command = user
    .command('remove')
    .description("remove a user's password, and close the connections that used it")
    .argument('<name>');
  type Options = ReadingOptions & ConfirmOptions;
  addYesOption(addReadingOptions(command)).action(async (name: string, options: Options) => {
    const removed = await entriesOf(name, options);
    if (removed.length === 0) {
      throw new CliError(
        `There is no user ${name}.`,
        'list the users with: npx flotilla user list',
      );
    }
    const question = async (): Promise<string> => {
      const own = await readFromCluster(options, async (broker) => broker.hello?.user);
      const warning =
        own === name ? 'You are logged in as this user, and will be locked out.\n' : '';
      return `${warning}Remove the password of ${name}, and disconnect the clients that use it?`;
    };
    await confirm(question, { ...options, refused: 'Nothing was changed.' });
    await changeCluster(options, (broker) => broker.ask(changeUsers, { set: [], removed }));
    await printResult(options, { user: name }, `Removed the user ${name}.`);
    printNotice(
      `Only its password was removed. Tokens and certificates for ${name} still log in, and keep its permissions.`,
    );
    // The rules for `User:*` are everyone's.
    const rules = name === WILDCARD ? [] : await rulesOf(name, options);
    if (rules.length === 0) return;
    const lines = rules.map((acl) => `npx flotilla acl remove ${showAcl(acl)}`);
    printNotice(
      'Its permissions remain, and a new user with this name would inherit them. To remove them:',
    );
    for (const line of lines) printNotice(line);
  });
}

/**
 * Returns the user's ACLs, or an empty list if they cannot be read. The caller may be authorized to
 * remove users but not to list ACLs.
 */
async function rulesOf(name: string, option: BrokerOption): Promise<readonly Acl[]> {
  const principal = showUser(name);
  return readFromCluster(option, (broker) => broker.ask(listAcls, { principal })).catch(() => []);
}

async function entriesOf(name: string, option: BrokerOption): Promise<readonly UserEntry[]> {
  return (await readUsers(option)).filter(({ user }) => user === name);
}

function readUsers(option: BrokerOption): Promise<readonly UserEntry[]> {
  return readFromCluster(option, (broker) => broker.ask(listUsers, {}));
}
