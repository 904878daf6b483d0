/** `acl add`, `remove`, `list` and `why`: manage permissions with Kafka's ACL semantics. */
import { Argument, type Command } from 'commander';
import type { AccessDecision } from '../../broker/access-control/acl/access-query.ts';
import { createAcls } from '../../broker/admin-operations/create-acls.ts';
import { deleteAcls } from '../../broker/admin-operations/delete-acls.ts';
import { explainAccess } from '../../broker/admin-operations/explain-authorization-decision.ts';
import { listAcls } from '../../broker/admin-operations/list-acls.ts';
import { showAcl, showRight, showTarget } from '../../broker/access-control/acl/format-acl.ts';
import { aclFault, faultText, hasLiteralStar, hasStarInUser } from '../../model/acl-checks.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import { WILDCARD, type Acl, type AclFilter } from '../../model/acl.ts';
import { CliError } from '../cli-error.ts';
import { parseHost, parsePrincipal, wantedTarget } from '../acl/parse-acl.ts';
import {
  addReadingOptions,
  changeCluster,
  printResult,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';

const COLUMNS: readonly Column<Acl>[] = [
  { head: 'PRINCIPAL', cell: (acl) => acl.principal },
  { head: 'PERMISSION', cell: (acl) => acl.permission },
  { head: 'OPERATION', cell: (acl) => acl.operation },
  { head: 'RESOURCE', cell: (acl) => acl.resource },
  { head: 'PATTERN', cell: (acl) => acl.pattern },
  { head: 'NAME', cell: (acl) => acl.name },
  { head: 'HOST', cell: (acl) => acl.host },
];

interface RuleOptions extends ReadingOptions {
  readonly prefix?: boolean;
  readonly deny?: boolean;
  readonly host?: string;
}

export function registerAcl(program: Command): void {
  const acl = program.command('acl').description('show and change permissions');
  registerAdd(acl);
  registerRemove(acl);
  registerList(acl);
  registerWhy(acl);
}

function addTarget(command: Command): Command {
  return command
    .addArgument(
      new Argument('<user>', 'such as User:alice; User:* is everyone').argParser(parsePrincipal),
    )
    .argument('<operation>', 'read, write, create, delete, alter, describe, ..., or all')
    .argument('<resource>', 'topic, group, transactional-id or cluster')
    .argument('[name]', "name of the topic, group or transactional id; '*' matches all");
}

function addRuleOptions(command: Command): Command {
  return addReadingOptions(
    addTarget(command)
      .option('--prefix', 'apply the rule to all names with this prefix')
      .option('--deny', 'deny the operation; this overrides all allow rules')
      .option('--host <address>', 'apply the rule only to clients at this IP address', parseHost),
  );
}

type AclArguments = [
  principal: string,
  operation: string,
  resource: string,
  name: string | undefined,
];

function ruleOf([principal, operation, ...words]: AclArguments, options: RuleOptions): Acl {
  const target = wantedTarget(operation, words);
  return {
    ...target,
    principal,
    pattern: options.prefix === true && target.resource !== 'cluster' ? 'prefixed' : 'literal',
    host: options.host ?? WILDCARD,
    permission: options.deny === true ? 'deny' : 'allow',
  };
}

function registerAdd(command: Command): void {
  addRuleOptions(
    command.command('add').description('allow or deny an operation for a user'),
  ).action(async (...given: [...AclArguments, RuleOptions]) => {
    const options = given[4];
    const acl = ruleOf(given.slice(0, 4) as AclArguments, options);
    checkRule(acl);
    await changeCluster(options, (broker) => broker.ask(createAcls, [acl]));
    await printResult(options, [acl], `Added: ${showAcl(acl)}\n`);
    if (hasLiteralStar(acl)) {
      printNotice(`Warning: The * in this name matches only a *; ${wildcardAdvice(acl)}`);
    }
    if (hasStarInUser(acl)) {
      printNotice(`Warning: The * in this user matches only a *; ${USER_ADVICE}`);
    }
    const { isUnknown, access } = await readFromCluster(options, async (broker) => ({
      isUnknown: await isUnknownTopic(broker, acl),
      access: await broker.ask(explainAccess, acl),
    }));
    if (isUnknown)
      printNotice(`There is no topic ${acl.name} yet; the rule will apply once it exists.`);
    if (acl.permission === 'allow' && access.acl?.permission === 'deny') {
      printNotice(`It has no effect while this rule denies it: ${showAcl(access.acl)}`);
    }
  });
}

/** Older brokers accept such a rule. */
function checkRule(acl: Acl): void {
  const fault = aclFault(acl);
  if (fault === undefined) return;
  const otherAdvice = hasStarInUser(acl)
    ? USER_ADVICE
    : 'name one topic, or a prefix with --prefix.';
  throw new CliError(faultText(fault), hasLiteralStar(acl) ? wildcardAdvice(acl) : otherAdvice);
}

const USER_ADVICE = "name one user, or all with 'User:*'.";

function wildcardAdvice(acl: Acl): string {
  const prefix = acl.name.slice(0, -1);
  if (prefix.includes(WILDCARD)) return 'a rule covers one name, or a prefix with --prefix.';
  return prefix === ''
    ? `to match all names: npx flotilla acl add ${showAcl({ ...acl, pattern: 'literal' })}`
    : `to match a prefix: npx flotilla acl add ${showAcl({ ...acl, name: prefix, pattern: 'prefixed' })}`;
}

function registerRemove(command: Command): void {
  addRuleOptions(command.command('remove').description('remove a rule')).action(
    async (...given: [...AclArguments, RuleOptions]) => {
      const options = given[4];
      const acl = ruleOf(given.slice(0, 4) as AclArguments, options);
      const [removed = []] = await changeCluster(options, (broker) =>
        broker.ask(deleteAcls, [acl]),
      );
      const outcome = removed.length === 0 ? 'There is no such rule' : 'Removed';
      await printResult(options, removed, `${outcome}: ${showAcl(acl)}\n`);
      const access = await readFromCluster(options, (broker) => broker.ask(explainAccess, acl));
      if (acl.permission === 'allow' && access.isAllowed)
        for (const line of answerTo(acl, access, 'may still').split('\n')) printNotice(line);
    },
  );
}

interface ListOptions extends ReadingOptions {
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
}

function registerList(command: Command): void {
  const list = command
    .command('list')
    .description('list the rules')
    .addArgument(new Argument('[user]', 'only rules for this user').argParser(parsePrincipal))
    .option('--topic <name>', 'only rules that apply to this topic')
    .option('--group <name>', 'only rules that apply to this group')
    .option('--transactional-id <name>', 'only rules that apply to this transactional id');
  addReadingOptions(list).action(async (principal: string | undefined, options: ListOptions) => {
    const filters = filtersOf(options).map((one) => ({
      ...one,
      ...(principal === undefined ? {} : { principal }),
    }));
    const found = await readFromCluster(options, (broker) =>
      Promise.all(filters.map((filter) => broker.ask(listAcls, filter))),
    );
    const acls = found.flat().toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
    await printResult(options, acls, renderTable(COLUMNS, acls));
  });
}

function filtersOf({ topic, group, transactionalId }: ListOptions): AclFilter[] {
  const on = (resource: Acl['resource'], name: string | undefined): AclFilter[] =>
    name ? [{ resource, pattern: 'match', name }] : [];
  const asked = [
    ...on('topic', topic),
    ...on('group', group),
    ...on('transactional-id', transactionalId),
  ];
  return asked.length === 0 ? [{}] : asked;
}

function keyOf({ principal, resource, name, operation }: Acl): string {
  return [principal, resource, name, operation].join('\n');
}

function registerWhy(command: Command): void {
  const why = addTarget(
    command
      .command('why')
      .description('show whether a user may do something, and which rule decides'),
  ).option('--host <address>', 'the IP address of the client, for rules that name one', parseHost);
  addReadingOptions(why).action(async (...given: [...AclArguments, RuleOptions]) => {
    const [principal, operation, resource, name, options] = given;
    const { host } = options;
    const question = {
      principal,
      ...wantedTarget(operation, [resource, name]),
      ...(host === undefined ? {} : { host }),
    };
    const answer = await readFromCluster(options, (broker) => broker.ask(explainAccess, question));
    await printResult(options, { ...question, ...answer }, `${answerTo(question, answer)}\n`);
  });
}

type AccessQuery = Pick<Acl, 'principal' | 'operation' | 'resource' | 'name'>;

function answerTo(
  asked: AccessQuery,
  { isAllowed, acl, trustedAs }: AccessDecision,
  may = isAllowed ? 'may' : 'may not',
): string {
  const target = asked.resource === 'cluster' ? 'the cluster' : showTarget(asked);
  const sentence = `${shellWord(asked.principal)} ${may} ${asked.operation} ${target}`;
  if (trustedAs === 'super-user') return `${sentence}: this user is listed in super.users.`;
  if (trustedAs === 'anonymous')
    return `${sentence} on listeners without authentication: anonymous.access is "all".`;
  if (acl !== undefined) return `${sentence}.\nDeciding rule: ${showAcl(acl)}`;
  return `${sentence}: no rule allows it.\nTo allow it: npx flotilla acl add ${showRight(asked)}`;
}

async function isUnknownTopic(
  broker: BrokerApi,
  { resource, pattern, name }: Acl,
): Promise<boolean> {
  if (resource !== 'topic' || pattern !== 'literal' || name === WILDCARD) return false;
  const [topic] = await broker.describeTopics([name]);
  return topic?.error?.name === 'UNKNOWN_TOPIC_OR_PARTITION';
}
