/** Looks up users' SCRAM credentials in the cluster metadata, for authentication. */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import {
  SCRAM_MECHANISMS,
  type ScramCredential,
  type ScramMechanism,
  type UserId,
  type Users,
} from '../../../model/scram-user-credentials.ts';
import {
  anyCredential,
  findCredential,
  SECRET_BYTES,
  secretOf,
  USER_KIND,
} from './user-entries.ts';

export interface MetadataUsersModules {
  readonly image: () => Pick<MetadataImage, 'entries' | 'entriesVersion'>;
  readonly caughtUp: () => Promise<void>;
  readonly staleReason?: () => string | undefined;
  readonly randomBytes: (length: number) => Uint8Array;
}

export class MetadataUsers implements Users {
  private readonly modules: MetadataUsersModules;
  private readonly noSecretYet: Uint8Array;
  /**
   * Caches one real credential per SCRAM mechanism. An unknown user gets a fake credential with the
   * same salt length and iteration count. The cache is needed because finding a real credential can
   * scan all users, and any unauthenticated connection can trigger that scan.
   */
  private readonly samples = new Map<ScramMechanism, ScramCredential | undefined>();
  private version: object | undefined;
  /** Callbacks to run when a user is removed, by user name. */
  private readonly watchers = new Map<string, Set<() => void>>();
  private watchedVersion: object | undefined;

  constructor(modules: MetadataUsersModules) {
    this.modules = modules;
    this.noSecretYet = modules.randomBytes(SECRET_BYTES);
  }

  /**
   * The secret used to derive fake salts, which hide from a client that a user does not exist. The
   * secret is stored in the metadata when the first user is created. Until then every user name is
   * unknown, so a temporary random secret is enough.
   */
  get secret(): Uint8Array {
    return secretOf(this.modules.image()) ?? this.noSecretYet;
  }

  find(id: UserId): ScramCredential | undefined {
    return findCredential(this.modules.image(), id);
  }

  sample(mechanism: ScramMechanism): ScramCredential | undefined {
    const image = this.modules.image();
    const version = image.entriesVersion(USER_KIND);
    if (version !== this.version) this.samples.clear();
    this.version = version;
    if (!this.samples.has(mechanism)) this.samples.set(mechanism, anyCredential(image, mechanism));
    return this.samples.get(mechanism);
  }

  onRemoved(user: string, removed: () => void): () => void {
    const watchers = this.watchers.get(user) ?? new Set();
    // Wrap the callback, so that each registration is distinct even if the same function is passed
    // twice.
    const notify = (): void => removed();
    this.watchers.set(user, watchers.add(notify));
    return () => {
      watchers.delete(notify);
      if (watchers.size === 0 && this.watchers.get(user) === watchers) this.watchers.delete(user);
    };
  }

  metadataChanged(): void {
    const image = this.modules.image();
    const version = image.entriesVersion(USER_KIND);
    if (version === this.watchedVersion) return;
    this.watchedVersion = version;
    for (const [user, watchers] of [...this.watchers]) {
      const isThere = SCRAM_MECHANISMS.some(
        (mechanism) => findCredential(image, { user, mechanism }) !== undefined,
      );
      if (!isThere) for (const notify of [...watchers]) notify();
    }
  }

  staleReason(): string | undefined {
    return this.modules.staleReason?.();
  }

  caughtUp(): Promise<void> {
    return this.modules.caughtUp();
  }
}
