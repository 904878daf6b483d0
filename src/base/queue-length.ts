/**
 * The current length of a queue and its limit, as plain data, so that checks can verify that the
 * queue stays bounded.
 */
export interface QueueLength {
  readonly name: string;
  readonly length: number;
  readonly lengthMax: number;
}
