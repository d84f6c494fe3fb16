/**
 * Certificates and keys made ready for handshakes. A listener's first certificate gets its context at once, which shows that the
 * listener's settings work, and any other when a client first asks for it. Contexts are kept by their content, so that a change of
 * one certificate leaves all the others as they are.
 */
import { constants, createHash, X509Certificate } from 'node:crypto'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import { proxyMessages } from '../../../messages/en/proxy.ts'
import { causeOf, MessageError, type Message } from '../../../messages/message.ts'
import type { ListenerTlsPlan, PoolTlsPlan } from '../route/tls-plan.ts'
import type { ClientTls, ServerCertificate, ServerTls } from '../transport/transport.ts'
import { expiriesOf } from './authority-expiry.ts'
import { LazyCertificate, LazyContext } from './lazy-context.ts'
import { pemBlocks, type AuthorityMaterial, type KeyPairMaterial, type TlsMaterial } from './material.ts'

/**
 * TLS 1.3, and of TLS 1.2 what has forward secrecy and authenticated encryption (RFC 9325 §4.2), in the order in which the server wants
 * them. A client whose own first choice is ChaCha20, for want of AES instructions, gets that.
 */
const ciphers = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
  'ECDHE-ECDSA-CHACHA20-POLY1305',
  'ECDHE-RSA-CHACHA20-POLY1305',
].join(':')

/**
 * Post-quantum key exchange if the client supports it, else the key share that it has sent. With Node's default, a client that also
 * supports P-384 gets a HelloRetryRequest for it, which costs a round trip.
 */
const quicGroups = 'X25519MLKEM768/X25519:P-256:X448:P-384:P-521'

/** How long a session can be gone on with, seconds. */
const sessionSeconds = 2 * 3600
/** Sessions with members kept by each profile: one for each address and port. */
const maxSessions = 20_000

const noMaterial: TlsMaterial = { keyPairs: [], authorities: [], ticketKeys: undefined }

export type Prepared<T> = { readonly ok: true; readonly tls: T } | { readonly ok: false; readonly error: Message }

/** `server`: TLS over TCP. */
type ServerUse = 'server' | 'quic'

export class TlsContexts {
  #pairs = new Map<string, KeyPairMaterial>()
  #authorities = new Map<string, AuthorityMaterial>()
  #ticketKeys: Uint8Array | undefined
  /** By a hash of all that went in. */
  readonly #contexts = new Map<string, LazyContext>()
  readonly #clients = new Map<string, ClientTls>()
  readonly #namesOf = new Map<string, readonly string[]>()
  /** What was asked for since the last `settle`. */
  readonly #used = new Set<string>()
  #clientOf = new WeakMap<PoolTlsPlan, ClientTls>()
  #unusable: ClientTls | undefined

  constructor() {
    this.setMaterial(noMaterial)
  }

  setMaterial(material: TlsMaterial): void {
    this.#pairs = new Map(material.keyPairs.map((pair) => [pair.name, pair]))
    this.#authorities = new Map(material.authorities.map((authority) => [authority.name, authority]))
    this.#ticketKeys = material.ticketKeys
    this.#clientOf = new WeakMap()
  }

  /** Forgets what no listener or pool has asked for since the last time. */
  settle(): void {
    for (const cache of [this.#contexts, this.#clients, this.#namesOf])
      for (const key of cache.keys()) if (!this.#used.has(key)) cache.delete(key)
    this.#used.clear()
  }

  /**
   * @param scope sessions of one are not taken by another. The same on all nodes
   * @param use QUIC has contexts of its own, because each user sets its callbacks on them, and sessions of its own
   */
  forListener(plan: ListenerTlsPlan, scope: string, use: ServerUse = 'server'): Prepared<ServerTls> {
    const authority = this.#authorities.get(plan.authority)
    if (plan.clientCertificate !== 'none' && authority === undefined) return missing('authority', plan.authority)
    const trusted = plan.clientCertificate === 'none' ? undefined : authority
    const contextOf = this.#contextsWith(use, trusted, plan.modern, this.#serverOptions(plan, scope, use, authority))
    const exact = new Map<string, ServerCertificate>()
    const wildcard = new Map<string, ServerCertificate>()
    /** Hosts of ACME certificates that have not been issued yet; a wildcard without its `*`. */
    const awaited = new Set<string>()
    let first: ServerCertificate | undefined
    for (const name of plan.certificates) {
      const pair = this.#pairs.get(name)
      if (pair === undefined) {
        const managed = plan.managed.find((certificate) => certificate.name === name)
        if (managed === undefined) return missing('certificate', name)
        for (const host of managed.hosts) awaited.add(host.startsWith('*.') ? host.slice(1) : host)
        continue
      }
      const context = contextOf(pair)
      let names: readonly string[]
      try {
        names = this.#names(pair)
        if (first === undefined) context.build()
      } catch (error) {
        return { ok: false, error: proxyMessages.certificateUnusable({ name, cause: causeOf(error) }) }
      }
      const certificate = new LazyCertificate(context, pair.ocspResponse)
      first ??= certificate
      for (const host of names) {
        const [map, key] = host.startsWith('*.') ? [wildcard, host.slice(1)] : [exact, host]
        if (!map.has(key)) map.set(key, certificate)
      }
    }
    if (first === undefined && awaited.size > 0) return { ok: true, tls: this.#withoutCertificate(plan, use) }
    if (first === undefined) return { ok: false, error: proxyMessages.noCertificates() }
    // The client of an awaited host gets no certificate for another name.
    const fallback = (name: string): ServerCertificate | undefined =>
      plan.strict || (awaited.size > 0 && (awaited.has(name) || awaited.has(afterFirstLabel(name)))) ? undefined : first
    // One certificate for everything: the handshake need not stop and ask.
    const choice = plan.certificates.length > 1 || plan.strict
    return {
      ok: true,
      tls: {
        default: first,
        ...(choice
          ? { select: (name: string) => exact.get(name) ?? wildcard.get(afterFirstLabel(name)) ?? fallback(name) }
          : {}),
        needsName: plan.strict,
        clientCertificate: plan.clientCertificate,
        alpn: plan.alpn,
      },
    }
  }

  #serverOptions(
    plan: ListenerTlsPlan,
    scope: string,
    use: ServerUse,
    authority: AuthorityMaterial | undefined,
  ): SecureContextOptions {
    const expired = authority === undefined ? [] : expiriesOf(authority).filter((expiryMs) => expiryMs <= Date.now())
    return {
      ...(this.#ticketKeys === undefined ? {} : { ticketKeys: Buffer.from(this.#ticketKeys) }),
      sessionTimeout: sessionSeconds,
      // With another authority, revocation list or set of expired CAs, clients have to show their certificates again.
      sessionIdContext: hash([
        use === 'quic' ? `quic ${scope}` : scope,
        plan.clientCertificate,
        authority?.certificates ?? '',
        authority?.revocations ?? '',
        ...expired.map(String),
      ]).slice(0, 32),
      honorCipherOrder: true,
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
      default: {
        context: this.#contextsWith(use, undefined, plan.modern, {})(undefined).build(),
        ocspResponse: undefined,
      },
      select: () => undefined,
      needsName: true,
      clientCertificate: 'none',
      alpn: plan.alpn,
    }
  }

  /** For connections to members. Where something that the pool names is missing, every handshake fails. */
  forPool(plan: PoolTlsPlan): ClientTls {
    let client = this.#clientOf.get(plan)
    if (client === undefined) this.#clientOf.set(plan, (client = this.#forPool(plan)))
    return client
  }

  #forPool(plan: PoolTlsPlan): ClientTls {
    const pair = this.#pairs.get(plan.certificate)
    const authority = this.#authorities.get(plan.authority)
    if ((plan.certificate !== '' && pair === undefined) || (plan.authority !== '' && authority === undefined))
      return this.#refusing()
    const key = hash([JSON.stringify(plan), fingerprintOf(pair), fingerprintOf(authority)])
    this.#used.add(key)
    let client = this.#clients.get(key)
    if (client === undefined) {
      try {
        client = clientOf(plan, this.#contextsWith('client', authority, plan.modern, {})(pair).build())
      } catch {
        return this.#refusing()
      }
      this.#clients.set(key, client)
    }
    return client
  }

  /** Trusts nobody. */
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

  /** @returns the context of a key pair under these settings */
  #contextsWith(
    use: ServerUse | 'client',
    authority: AuthorityMaterial | undefined,
    modern: boolean,
    more: SecureContextOptions,
  ): (pair: KeyPairMaterial | undefined) => LazyContext {
    const settings = hash([use, fingerprintOf(authority), String(modern), JSON.stringify(more)])
    return (pair) => {
      const key = settings + fingerprintOf(pair)
      this.#used.add(key)
      let context = this.#contexts.get(key)
      if (context === undefined)
        this.#contexts.set(key, (context = new LazyContext(() => buildContext(pair, authority, modern, more))))
      return context
    }
  }

  /** The names that a certificate is for, in lower case. */
  #names(pair: KeyPairMaterial): readonly string[] {
    const key = fingerprintOf(pair)
    this.#used.add(key)
    let names = this.#namesOf.get(key)
    if (names === undefined) this.#namesOf.set(key, (names = namesOf(new X509Certificate(pair.chain))))
    return names
  }
}

function buildContext(
  pair: KeyPairMaterial | undefined,
  authority: AuthorityMaterial | undefined,
  modern: boolean,
  more: SecureContextOptions,
): SecureContext {
  const lists = authority === undefined ? [] : pemBlocks(authority.revocations, 'X509 CRL')
  // Without its list, an authority would accept what it has revoked.
  if (lists.length === 0 && authority !== undefined && authority.revocations.trim() !== '')
    throw new MessageError(proxyMessages.revocationListsUnreadable({ name: authority.name }))
  return createSecureContext({
    minVersion: modern ? 'TLSv1.3' : 'TLSv1.2',
    ciphers,
    ...(pair === undefined ? {} : { cert: pair.chain, key: pair.key }),
    ...(authority === undefined ? {} : { ca: authority.certificates }),
    ...(lists.length === 0 ? {} : { crl: lists }),
    ...more,
  })
}

const fingerprints = new WeakMap<KeyPairMaterial | AuthorityMaterial, string>()

/** A hash of the content. It is computed once, however many listeners and pools use the material. */
function fingerprintOf(material: KeyPairMaterial | AuthorityMaterial | undefined): string {
  if (material === undefined) return ''
  if (!fingerprints.has(material)) {
    const parts = 'chain' in material ? [material.chain, material.key] : [material.certificates, material.revocations]
    fingerprints.set(material, hash(parts))
  }
  return fingerprints.get(material)!
}

function clientOf(plan: PoolTlsPlan, context: SecureContext): ClientTls {
  const sessions = new Map<string, Buffer>()
  return {
    context,
    serverName: plan.serverName,
    verify: plan.verify,
    alpn: plan.alpn,
    session: (host, port) => sessions.get(`${host} ${port}`),
    keep(host, port, session) {
      if (!plan.sessionReuse) return
      if (sessions.size >= maxSessions) sessions.clear()
      sessions.set(`${host} ${port}`, session)
    },
  }
}

/** Names of hosts only; the common name where there is no list of names at all. */
function namesOf(certificate: X509Certificate): string[] {
  const list = certificate.subjectAltName
  const found =
    list === undefined
      ? [/(?:^|\n)CN=(.*)/.exec(certificate.subject)?.[1] ?? '']
      : [...list.matchAll(/DNS:([^,\s"]+)/g)].map((match) => match[1]!)
  return found.filter((name) => name !== '').map((name) => name.toLowerCase())
}

/** `.example.com` of `www.example.com`: a wildcard stands for one label. */
function afterFirstLabel(name: string): string {
  const dot = name.indexOf('.')
  return dot < 0 ? '' : name.slice(dot)
}

function missing(what: 'certificate' | 'authority', name: string): { ok: false; error: Message } {
  const error =
    what === 'certificate' ? proxyMessages.unknownCertificate({ name }) : proxyMessages.unknownAuthority({ name })
  return { ok: false, error }
}

function hash(parts: readonly string[]): string {
  const sum = createHash('sha256')
  for (const part of parts) sum.update(`${part.length} `).update(part)
  return sum.digest('hex')
}
