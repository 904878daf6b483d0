/** Virtual time and its scheduled events. */
export interface Timeline {
  /** Microseconds since the start of the simulation; an integer. */
  readonly nowUs: number;
  schedule(delayUs: number, fire: () => void): void;
}
