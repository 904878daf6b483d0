import { deferred } from './deferred.ts';

/** The `closed` promise of a consumer, which can be started again after it has closed. */
export class Closed {
  private current = deferred<void>();
  private isSettled = false;

  get promise(): Promise<void> {
    return this.current.promise;
  }

  reopen(): void {
    if (this.isSettled) this.current = deferred();
    this.isSettled = false;
  }

  /** Only the first call has an effect. */
  settle(failure?: Error): void {
    this.isSettled = true;
    if (failure) this.current.reject(failure);
    else this.current.resolve();
  }
}
