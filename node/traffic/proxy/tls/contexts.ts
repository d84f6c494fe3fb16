/**
 * A worker's TLS contexts. A listener has one context with its settings, authority, ticket keys and first certificate,
 * in which all its handshakes run. Its other certificates are loaded when a client asks for them (`lazy-context.ts`).
 */
import { constants, X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import { causeOf, MessageError, type Message } from '../../../../messages/message.ts'
import type { ListenerTlsPlan, PoolTlsPlan } from '../route/tls-plan.ts'
import { LinkedList, type Entry } from '../shared/linked-list.ts'
import type { ClientTls, Connection, ServerCertificate, ServerTls } from '../transport/transport.ts'
import { expiriesOf } from './authority-expiry.ts'
import { ciphersOf, contextOptionsOf, policyOf, type TlsPolicy } from '../../../config/values/tls-policy.ts'
import { ContextCache, LazyCertificate } from './lazy-context.ts'
import { clientOf } from './member-client.ts'
import { revocationCheckOf } from '../../../base/x509/revocation-check.ts'
import { reportingUncovered, type UncoveredClient } from './uncovered-clients.ts'
import {
  hash,
  ocspResponseOf,
  pemOf,
  type Changes,
  type SharedAuthority,
  type SharedKeyPair,
  type TlsUpdate,
} from './shared-material.ts'
import { intermediatesCounter } from './intermediates.ts'
import { withStandIns } from './stand-ins.ts'
import { authorityFor } from './trust-domain.ts'
import { TrustWatch } from './trust-watch.ts'
import { afterFirstLabel, CertificatesByName, namesOf, withValidDefault } from './certificate-choice.ts'
import { listsOf } from '../../../base/x509/crl.ts'
import { trustSystemCas } from '../../../base/x509/system-cas.ts'

/**
 * Post-quantum key exchange if the client supports it, else the key share that it has sent. If the system's OpenSSL
 * settings prefer another group, a client would get a HelloRetryRequest for it, which costs a round trip.
 */
const quicGroups = 'X25519MLKEM768/X25519:P-256:X448:P-384:P-521'

/** How long a TLS session can be resumed, in seconds. */
const sessionSeconds = 2 * 3600
/** Memory for the contexts of certificates that are selected by SNI. */
const defaultCacheBytes = 12 * 1024 * 1024

export type Prepared<T> = { readonly ok: true; readonly tls: T } | { readonly ok: false; readonly error: Message }

/** `server`: TLS over TCP. */
type ServerUse = 'server' | 'quic'

interface PreparedListener {
  readonly plan: ListenerTlsPlan
  /** The version of the TLS material. */
  readonly version: number
  /** The number of expired CA certificates and CRLs. */
  readonly expired: number
  /** The ticket keys, the authority and the key pairs. */
  readonly inputs: readonly unknown[]
  readonly result: Prepared<ServerTls>
}

export class TlsContexts {
  /** A listener has refused a client that no revocation list covers. */
  onUncovered: ((client: UncoveredClient) => void) | undefined = undefined
  readonly #pairs = new Map<string, SharedKeyPair>()
  #authorities = new Map<string, SharedAuthority>()
  #ticketKeys: Uint8Array | undefined
  /** Grows with every update. */
  #version = 0
  readonly #cache: ContextCache
  /** By a hash of their inputs, for as long as a listener or pool uses them. */
  readonly #contexts = new Map<string, WeakRef<SecureContext>>()
  readonly #clients = new Map<string, WeakRef<ClientTls>>()
  readonly #clientOf = new WeakMap<PoolTlsPlan, { readonly version: number; readonly client: ClientTls }>()
  readonly #listeners = new Map<string, PreparedListener>()
  /** The listeners that were prepared since the last `settle`. */
  readonly #used = new Set<string>()
  #unusable: ClientTls | undefined
  /** The next expiry of a CA certificate or CRL that a pool uses. */
  #poolExpiryEpochMs = Infinity
  readonly #timed: LinkedList<Pick<TrustWatch, 'sweep'>>

  /** @param timed what the worker sweeps */
  constructor(cacheBytes = defaultCacheBytes, timed = new LinkedList<Pick<TrustWatch, 'sweep'>>()) {
    this.#timed = timed
    this.#cache = new ContextCache(
      (pair, authority) => buildContext(pair, authority, { profile: 'compatible' }, {}),
      cacheBytes,
    )
  }

  /** A snapshot: a change replaces the map. */
  get authorities(): ReadonlyMap<string, SharedAuthority> {
    return this.#authorities
  }

  update({ keyPairs = [], authorities = [], ticketKeys = this.#ticketKeys }: TlsUpdate): void {
    for (const [name, pair] of keyPairs) {
      const old = this.#pairs.get(name)
      if (old !== undefined && old.fingerprint !== pair?.fingerprint) this.#cache.forget(old)
    }
    applyChanges(this.#pairs, keyPairs)
    if (authorities.length > 0) this.#authorities = new Map(this.#authorities)
    applyChanges(this.#authorities, authorities)
    this.#ticketKeys = ticketKeys
    this.#version++
  }

  /** Forgets the listeners that were not prepared since the last call, and contexts that nothing uses. */
  settle(): void {
    if (Date.now() >= this.#poolExpiryEpochMs) {
      // The pools concerned get new clients, without the sessions and pooled connections of the old ones.
      this.#poolExpiryEpochMs = Infinity
      this.#version++
    }
    for (const key of this.#listeners.keys()) if (!this.#used.has(key)) this.#listeners.delete(key)
    this.#used.clear()
    for (const cache of [this.#contexts, this.#clients])
      for (const [key, reference] of cache) if (reference.deref() === undefined) cache.delete(key)
  }

  /**
   * @param scope a session can be resumed only in the same scope. The same on all nodes
   * @param use QUIC has contexts of its own, because each user sets its callbacks on them, and sessions of its own
   */
  forListener(written: ListenerTlsPlan, scope: string, use: ServerUse = 'server'): Prepared<ServerTls> {
    const listed = withValidDefault(written.certificates, this.#pairs)
    const plan = { ...written, certificates: withStandIns(listed, written.managed, this.#pairs) }
    const key = `${use} ${scope}`
    this.#used.add(key)
    const authority = this.#authorities.get(plan.authority)
    const expired = pastExpiriesOf(authority).length
    const known = this.#listeners.get(key)
    const hasSameSettings = known?.expired === expired && isDeepStrictEqual(known.plan, plan)
    if (hasSameSettings && known.version === this.#version) return known.result
    const inputs = [this.#ticketKeys, authority, ...plan.certificates.map((name) => this.#pairs.get(name))]
    for (const [, name] of plan.hostAuthorities ?? []) inputs.push(this.#authorities.get(name))
    const isUnchanged = hasSameSettings && inputs.every((input, at) => input === known.inputs[at])
    const result = isUnchanged ? known.result : this.#prepareListener(plan, scope, use)
    this.#listeners.set(key, { plan, version: this.#version, expired, inputs, result })
    return result
  }

  #prepareListener(plan: ListenerTlsPlan, scope: string, use: ServerUse, countsChains = false): Prepared<ServerTls> {
    const trustDomain = plan.trustDomains?.find(([name]) => name === plan.authority)?.[1]
    const authority = authorityFor(trustDomain, this.#authorities.get(plan.authority))
    if (plan.clientCertificate !== 'none' && authority === undefined) return missing('authority', plan.authority)
    const trusted = plan.clientCertificate === 'none' ? undefined : authority
    const options = this.#serverOptions(plan, scope, use, authority)
    const managedHosts = new Map(plan.managed.map(({ name, hosts }) => [name, hosts]))
    const byName = new CertificatesByName(plan.certificateByHost)
    const hostsOf = new Map<ServerCertificate, readonly string[]>()
    const storeNames = new Map<ServerCertificate | undefined, string>()
    /** Hosts of ACME certificates that have not been issued yet; a wildcard without its `*`. */
    const awaited = new Set<string>()
    let first: ServerCertificate | undefined
    for (const name of plan.certificates) {
      const pair = this.#pairs.get(name)
      if (pair === undefined) {
        const managed = managedHosts.get(name)
        if (managed === undefined) return missing('certificate', name)
        for (const host of managed) awaited.add(host.startsWith('*.') ? host.slice(1) : host)
        continue
      }
      let certificate: ServerCertificate
      let names: readonly string[]
      try {
        names = pair.hosts ?? parsedNamesOf(pair)
        certificate =
          first === undefined
            ? { context: this.#context(use, pair, trusted, plan, options), ocspResponse: ocspResponseOf(pair) }
            : new LazyCertificate(this.#cache, pair, trusted)
      } catch (error) {
        return { ok: false, error: proxyMessages.certificateUnusable({ name, cause: causeOf(error) }) }
      }
      first ??= certificate
      hostsOf.set(certificate, names)
      if (plan.hostAuthorities !== undefined) storeNames.set(certificate, name)
      byName.add(certificate, names, pair, name)
    }
    if (first === undefined && awaited.size > 0) return { ok: true, tls: this.#withoutCertificate(plan, use) }
    if (first === undefined) return { ok: false, error: proxyMessages.noCertificates() }
    // The client of an awaited host gets no certificate for another name.
    const fallback = (name: string): ServerCertificate | undefined =>
      plan.strict || (awaited.size > 0 && (awaited.has(name) || awaited.has(afterFirstLabel(name)))) ? undefined : first
    // With a single certificate, the handshake needs no SNI callback.
    const choice = plan.certificates.length > 1 || plan.strict
    const select = (name: string): ServerCertificate | undefined => byName.find(name) ?? fallback(name)
    return {
      ok: true,
      tls: {
        default: first,
        ...(choice ? { select } : {}),
        ...(plan.hostAuthorities !== undefined && {
          forHost: this.#forHosts(plan, scope, (name) => storeNames.get(select(name))),
        }),
        covers: (certificate, host) => {
          const hosts = hostsOf.get(certificate) ?? []
          return hosts.includes(host) || hosts.includes(`*${afterFirstLabel(host)}`)
        },
        needsName: plan.strict,
        clientCertificate: plan.clientCertificate,
        checkRevocation: reportingUncovered(revocationCheckOf(trusted), (names) =>
          this.onUncovered?.({ listener: scope, authority: plan.authority, ...names }),
        ),
        ...(countsChains && trusted !== undefined && { countIntermediates: intermediatesCounter(trusted) }),
        alpn: plan.alpn,
      },
    }
  }

  /** Built on first use. A session is bound to its CA, so it cannot be resumed for a host with another CA. */
  #forHosts(
    { hostAuthorities, chainLimitedHosts, ...plan }: ListenerTlsPlan,
    scope: string,
    certificateOf: (serverName: string) => string | undefined,
  ): NonNullable<ServerTls['forHost']> {
    const authorities = new Map(hostAuthorities)
    const limited = new Set(chainLimitedHosts)
    const prepared = new Map<string, Prepared<ServerTls>>()
    return (serverName) => {
      const authority = authorities.get(serverName)
      const certificate = authority === undefined ? undefined : certificateOf(serverName)
      if (authority === undefined || certificate === undefined) return undefined
      const isLimited = limited.has(serverName)
      const key = `${certificate} ${authority} ${isLimited} ${pastExpiriesOf(this.#authorities.get(authority)).length}`
      const own = { ...plan, certificates: [certificate], clientCertificate: 'optional', authority } as const
      // A resumed session has no chain to count.
      const result =
        prepared.get(key) ??
        this.#prepareListener(isLimited ? { ...own, tickets: false } : own, scope, 'server', isLimited)
      prepared.set(key, result)
      return result.ok ? { tls: result.tls, authority } : undefined
    }
  }

  #serverOptions(
    plan: ListenerTlsPlan,
    scope: string,
    use: ServerUse,
    authority: SharedAuthority | undefined,
  ): SecureContextOptions {
    return {
      ...(this.#ticketKeys === undefined ? {} : { ticketKeys: Buffer.from(this.#ticketKeys) }),
      sessionTimeout: sessionSeconds,
      // With another authority, revocation list or set of expiries, clients have to show their certificates again.
      sessionIdContext: hash([
        use === 'quic' ? `quic ${scope}` : scope,
        plan.clientCertificate,
        authority?.certificates ?? '',
        // Without lists, the id is the same as in earlier releases, so their sessions are resumed.
        authority?.revocations ? authority.fingerprint : '',
        ...pastExpiriesOf(authority).map(String),
        // It accepts client certificates that the other profiles refuse.
        ...(plan.profile === 'insecure' ? [plan.profile] : []),
      ]).slice(0, 32),
      honorCipherOrder: true,
      ...(ciphersOf(plan).some((name) => name.startsWith('DHE-')) && { dhparam: 'auto' }),
      ...(use === 'quic' ? { ecdhCurve: quicGroups } : {}),
      secureOptions:
        constants.SSL_OP_NO_RENEGOTIATION |
        constants.SSL_OP_PRIORITIZE_CHACHA |
        (plan.tickets ? 0 : constants.SSL_OP_NO_TICKET),
    }
  }

  /** Refuses every handshake: for a listener that waits for its first certificate. */
  #withoutCertificate(plan: ListenerTlsPlan, use: ServerUse): ServerTls {
    return {
      default: { context: this.#context(use, undefined, undefined, plan, {}), ocspResponse: undefined },
      select: () => undefined,
      needsName: true,
      clientCertificate: 'none',
      alpn: plan.alpn,
    }
  }

  /** For connections to members. Where something that the pool names is missing, every handshake fails. */
  forPool(plan: PoolTlsPlan): ClientTls {
    const known = this.#clientOf.get(plan)
    if (known?.version === this.#version) return known.client
    const client = this.#forPool(plan)
    this.#clientOf.set(plan, { version: this.#version, client })
    return client
  }

  #forPool(plan: PoolTlsPlan): ClientTls {
    const pair = this.#pairs.get(plan.certificate)
    const authority = authorityFor(plan.trustDomain, this.#authorities.get(plan.authority))
    const needsAuthority = plan.authority !== '' || plan.spiffeIds !== undefined
    if ((plan.certificate !== '' && pair === undefined) || (needsAuthority && authority === undefined))
      return this.#refusing()
    const ahead = authority === undefined ? [] : expiriesOf(authority).filter((expiryMs) => expiryMs > Date.now())
    this.#poolExpiryEpochMs = Math.min(this.#poolExpiryEpochMs, ...ahead)
    const key = hash([
      JSON.stringify(plan),
      pair?.fingerprint ?? '',
      authority?.fingerprint ?? '',
      String(ahead.length),
    ])
    let client = this.#clients.get(key)?.deref()
    if (client === undefined) {
      try {
        if (plan.verify && authority === undefined) trustSystemCas()
        client = clientOf(
          plan,
          this.#context(plan.verify ? 'client' : 'unverified-client', pair, authority, plan, {}),
          plan.verify ? revocationCheckOf(authority) : undefined,
          (connection, certificate) => this.#watchMember(plan, authority, connection, certificate),
        )
      } catch {
        return this.#refusing()
      }
      this.#clients.set(key, new WeakRef(client))
    }
    return client
  }

  #watchMember(
    plan: PoolTlsPlan,
    verifiedBy: SharedAuthority | undefined,
    connection: Connection,
    certificate: Buffer,
  ): Entry {
    const watch = new TrustWatch({
      certificate,
      verifiedBy,
      authority: () => authorityFor(plan.trustDomain, this.#authorities.get(plan.authority)),
      drain: () => connection.owner.distrusted?.(),
      close: () => connection.abort(),
    })
    return this.#timed.add(watch)
  }

  /** Client settings that trust no certificate. */
  #refusing(): ClientTls {
    return (this.#unusable ??= {
      context: createSecureContext({ ca: [] }),
      serverName: '',
      verify: true,
      alpn: [],
      session: () => undefined,
      keep: () => undefined,
    })
  }

  /** @throws if the material is unusable */
  #context(
    // A context keeps the CAs that its thread trusted when it was built.
    use: ServerUse | 'client' | 'unverified-client',
    pair: SharedKeyPair | undefined,
    authority: SharedAuthority | undefined,
    policy: TlsPolicy,
    more: SecureContextOptions,
  ): SecureContext {
    const used: TlsPolicy = use === 'quic' ? { profile: 'modern' } : policyOf(policy)
    const key = hash([JSON.stringify([use, pair?.fingerprint, authority?.fingerprint, used, more])])
    const context = this.#contexts.get(key)?.deref() ?? buildContext(pair, authority, used, more)
    this.#contexts.set(key, new WeakRef(context))
    return context
  }
}

function applyChanges<T>(entries: Map<string, T>, changes: Changes<T>): void {
  for (const [name, entry] of changes) {
    if (entry === undefined) entries.delete(name)
    else entries.set(name, entry)
  }
}

function pastExpiriesOf(authority: SharedAuthority | undefined): number[] {
  return authority === undefined ? [] : expiriesOf(authority).filter((expiryMs) => expiryMs <= Date.now())
}

function buildContext(
  pair: SharedKeyPair | undefined,
  authority: SharedAuthority | undefined,
  policy: TlsPolicy,
  more: SecureContextOptions,
): SecureContext {
  // Report it here, or every peer would be refused without a reason.
  if (authority !== undefined && authority.revocations.trim() !== '' && !hasLists(authority))
    throw new MessageError(proxyMessages.revocationListsUnreadable({ name: authority.name }))
  return createSecureContext({
    ...contextOptionsOf(policy),
    ...(pair === undefined ? {} : pemOf(pair)),
    // An empty text would select the system's roots.
    ...(authority === undefined ? {} : { ca: authority.certificates || [] }),
    ...more,
  })
}

const readable = new WeakMap<SharedAuthority, boolean>()

function hasLists(authority: SharedAuthority): boolean {
  if (!readable.has(authority)) readable.set(authority, listsOf(authority.revocations).length > 0)
  return readable.get(authority)!
}

const parsedNames = new WeakMap<SharedKeyPair, readonly string[]>()

/** For a certificate without a readable subjectAltName extension. Throws if OpenSSL cannot read it either. */
function parsedNamesOf(pair: SharedKeyPair): readonly string[] {
  if (!parsedNames.has(pair)) parsedNames.set(pair, namesOf(new X509Certificate(pemOf(pair).cert)))
  return parsedNames.get(pair)!
}

function missing(what: 'certificate' | 'authority', name: string): { ok: false; error: Message } {
  const error =
    what === 'certificate' ? proxyMessages.unknownCertificate({ name }) : proxyMessages.unknownAuthority({ name })
  return { ok: false, error }
}
