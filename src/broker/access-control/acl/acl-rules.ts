/** Indexes the ACLs in the metadata by principal. The index is rebuilt after each change. */
import { showUser, WILDCARD, type Acl } from '../../../model/acl.ts';
import { ACL_KIND, aclOfKey } from './acl-entries.ts';
import { canonicalAddress } from '../../../model/ip-address.ts';
import type { Principal } from '../../../model/principal.ts';
import { AclEvaluator } from './acl-evaluator.ts';

/** The part of the metadata image from which the ACLs are read. */
export interface EntrySource {
  entries(kind: string): ReadonlyMap<string, Uint8Array>;
  /**
   * Returns a new object after each change to the metadata entries of this kind, so that callers
   * can detect changes by comparing references.
   */
  entriesVersion(kind: string): object;
}

type Client = Pick<Principal, 'name' | 'host'>;

/** The cache of per-client rules is cleared when it reaches this size. */
const CLIENTS_MAX = 10_000;
const EVERYONE = showUser(WILDCARD);

export class AclRules {
  private readonly source: () => EntrySource;
  private readVersion: object | undefined;
  /**
   * The parsed ACLs, by their key in the metadata. When the index is rebuilt, only new ACLs have to
   * be parsed.
   */
  private acls: ReadonlyMap<string, Acl> = new Map();
  private byPrincipal = new Map<string, Acl[]>();
  private readonly clients = new Map<string, AclEvaluator>();
  /**
   * A faster cache in front of `clients`. Its key is the `Client` object itself, so a lookup does
   * not have to build a string key.
   */
  private ofPrincipals = new WeakMap<Client, AclEvaluator>();
  /** True if any ACL names a host. Only then does a decision depend on the client's address. */
  private haveHosts = false;

  constructor(source: () => EntrySource) {
    this.source = source;
  }

  of(client: Client): AclEvaluator {
    this.refresh();
    const rules = this.ofPrincipals.getOrInsertComputed(client, () => this.find(client));
    return rules;
  }

  private find({ name, host }: Client): AclEvaluator {
    const key = this.haveHosts ? `${host} ${name}` : name;
    let rules = this.clients.get(key);
    if (rules === undefined) {
      if (this.clients.size >= CLIENTS_MAX) this.clients.clear();
      rules = new AclEvaluator(this.about(name, host));
      this.clients.set(key, rules);
    }
    return rules;
  }

  /**
   * Returns a new object after each change of the ACLs, so that callers can detect changes by
   * comparing references.
   */
  get version(): object {
    return this.source().entriesVersion(ACL_KIND);
  }

  get all(): Iterable<Acl> {
    this.refresh();
    return this.acls.values();
  }

  private about(name: string, host: string): Acl[] {
    const address = canonicalAddress(host);
    const user = showUser(name);
    const some = [
      ...(this.byPrincipal.get(EVERYONE) ?? []),
      ...(user === EVERYONE ? [] : (this.byPrincipal.get(user) ?? [])),
    ];
    return some.filter((acl) => acl.host === WILDCARD || canonicalAddress(acl.host) === address);
  }

  private refresh(): void {
    const source = this.source();
    const version = source.entriesVersion(ACL_KIND);
    if (version === this.readVersion) return;
    this.readVersion = version;
    const acls = new Map<string, Acl>();
    this.byPrincipal = new Map();
    this.haveHosts = false;
    for (const key of source.entries(ACL_KIND).keys()) {
      const acl = this.acls.get(key) ?? aclOfKey(key);
      if (acl === undefined) continue;
      acls.set(key, acl);
      const same = this.byPrincipal.get(acl.principal);
      if (same === undefined) this.byPrincipal.set(acl.principal, [acl]);
      else same.push(acl);
      this.haveHosts ||= acl.host !== WILDCARD;
    }
    this.acls = acls;
    this.clients.clear();
    this.ofPrincipals = new WeakMap();
  }
}
