/**
 * Tracks topic names that differ only in dots and underscores, such as `a.b` and `a_b`. The metrics
 * of Kafka and of many tools use an underscore for both, so Kafka rejects the second topic of such
 * a pair.
 */
export class CollidingNames {
  /**
   * Topic names, keyed by the name with dots replaced by underscores. Names that contain neither
   * character cannot collide and are omitted.
   */
  private readonly names = new Map<string, Set<string>>();

  add(name: string): void {
    const common = commonName(name);
    if (common === undefined) return;
    const same = this.names.get(common);
    if (same === undefined) this.names.set(common, new Set([name]));
    else same.add(name);
  }

  delete(name: string): void {
    const common = commonName(name);
    const same = common === undefined ? undefined : this.names.get(common);
    same?.delete(name);
    if (same?.size === 0) this.names.delete(common!);
  }

  /** Returns another name that collides with this one, if there is any. */
  of(name: string): string | undefined {
    const common = commonName(name);
    const same = common === undefined ? undefined : this.names.get(common);
    return [...(same ?? [])].find((other) => other !== name);
  }
}

function commonName(name: string): string | undefined {
  return /[._]/.test(name) ? name.replaceAll('.', '_') : undefined;
}
