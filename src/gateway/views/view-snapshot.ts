import { changeBetween, type Json } from '../../base/json-diff.ts';

/**
 * A snapshot of the JSON response of an HTTP endpoint that clients can subscribe to. It is stored
 * as text, because parsed objects take several times as much memory and a snapshot can be kept for
 * a long time. The text is parsed only to compute a diff.
 */
export class ViewSnapshot {
  readonly json: string;
  private parsed: WeakRef<object> | undefined;
  /** Caches the JSON diff from each earlier snapshot to this one. */
  private readonly changes = new WeakMap<ViewSnapshot, string>();

  constructor(json: string) {
    this.json = json;
  }

  /**
   * Returns the JSON diff (base/json-diff.ts) from the snapshot `before` to this one. If the diff
   * would be longer than this snapshot, the whole snapshot is returned. The result is cached, so
   * clients that have the same `before` share one computation.
   */
  changeSince(before: ViewSnapshot): string {
    const known = this.changes.get(before);
    if (known !== undefined) return known;
    const { json } = this;
    const change = JSON.stringify(changeBetween(before.value(), this.value()) ?? [this.value()]);
    const shorter = change.length <= json.length ? change : `[${json}]`;
    this.changes.set(before, shorter);
    return shorter;
  }

  private value(): Json {
    const known = this.parsed?.deref();
    if (known !== undefined) return known as Json;
    const value = JSON.parse(this.json) as Json;
    if (typeof value === 'object' && value !== null) this.parsed = new WeakRef(value);
    return value;
  }
}
