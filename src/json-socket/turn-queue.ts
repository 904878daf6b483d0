/**
 * Runs a limited number of tasks in each turn of the event loop, in order. Thousands of members can
 * acknowledge at once. Sending all their next records in one turn would delay heartbeats until
 * sessions expire.
 */
const TASKS_PER_TURN = 200;

export class TurnQueue {
  private readonly later: (work: () => void) => unknown;
  /** At most one for each record in a window. */
  private readonly waiting: (() => void)[] = [];
  private left = TASKS_PER_TURN;

  constructor(later: (work: () => void) => unknown = setImmediate) {
    this.later = later;
  }

  run(task: () => void): void {
    if (this.left === 0) return void this.waiting.push(task);
    if (this.left === TASKS_PER_TURN) this.later(() => this.nextTurn());
    this.left -= 1;
    task();
  }

  private nextTurn(): void {
    this.left = TASKS_PER_TURN;
    for (const task of this.waiting.splice(0, TASKS_PER_TURN)) this.run(task);
  }
}
