import type { Logger } from '../platform/logger.ts';

/** The setting `super.users`: as Kafka has it, with semicolons, since names from certificates have commas; or a list. */
export function superUsersOf(value: string | readonly string[]): readonly string[] {
  const users = typeof value === 'string' ? value.split(';') : value;
  return users.map((user) => user.trim()).filter((user) => user !== '');
}

/** `User:a,User:b` is one valid name, so the broker starts, but neither user is a super user. */
export function warnOfJoinedSuperUsers(value: string | readonly string[], logger: Logger): void {
  const names = superUsersOf(value).filter((user) => /,\s*User:/.test(user));
  if (names.length === 0) return;
  logger.warn('super-users-joined-by-comma', {
    names,
    consequence: 'each of these is one name, so the users in it are not super users',
    next: 'separate the users in super.users with semicolons: User:a;User:b',
  });
}
