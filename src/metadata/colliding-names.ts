/**
 * Names of topics that differ only in dots and underscores, such as `a.b` and `a_b`. The metrics of Kafka and of many tools
 * have an underscore for both, so Kafka refuses the second of such a pair.
 */
export class CollidingNames {
  /** Topics by their names with underscores for dots. A name without either sign has no namesakes and is left out. */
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

  /** One of them, if there is any beside the name itself. */
  of(name: string): string | undefined {
    const common = commonName(name);
    const same = common === undefined ? undefined : this.names.get(common);
    return [...(same ?? [])].find((other) => other !== name);
  }
}

function commonName(name: string): string | undefined {
  return /[._]/.test(name) ? name.replaceAll('.', '_') : undefined;
}
