/**
 * Parses `super.users`, which is either a list or, as in Kafka, a semicolon-separated string.
 * Commas cannot be the separator, because certificate names contain them.
 */
export function superUsersOf(value: string | readonly string[]): readonly string[] {
  const users = typeof value === 'string' ? value.split(';') : value;
  return users.map((user) => user.trim()).filter((user) => user !== '');
}

/** `User:a,User:b` would be one name, so that neither user is a super user. */
export function isOneUser(name: string): boolean {
  return /^User:./.test(name) && !/,\s*User:/.test(name);
}
