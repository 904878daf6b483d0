/**
 * What errors, the health report and `doctor` say about something that is wrong. A problem is the
 * same as long as its kind and subject are. Its text is for people, and may change at any time.
 */
export interface Problem<Kind extends string = string> {
  readonly kind: Kind;
  /** What it is about, such as `broker 2`, `topic orders`, `partition orders/0` or `cluster`. */
  readonly subject: string;
  readonly text: string;
  /** What to do about it, usually a command. */
  readonly next?: string;
}

export const brokerSubject = (...ids: readonly number[]): string => `broker ${ids.join(', ')}`;
