/**
 * Feeds the replicated store to the proxy on each change, unsealed and without unusable entries. The leader also
 * creates the session ticket keys, and every node reports expiring certificates.
 */
import { randomBytes } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { causeOf, type Message } from '../../../messages/message.ts'
import type { Membership } from '../../../consensus/core/types.ts'
import { parseHostPort } from '../../../consensus/transport/address.ts'
import type { StoredCertificate, StoredTicketKeys, Submission, SubmitResult } from '../../state/types.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { certificateNamesOf, issuedKeyPairsOf } from '../../config/schema/certificate-names.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import type { Budgets } from '../../observe/budget/budget.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { AuthorityMaterial, KeyPairMaterial, TlsMaterial } from '../proxy/tls/material.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { originOf, standInsAmong } from './acme-origin.ts'
import { ocspFactsOf } from './ocsp.ts'
import { describeSome, expiring, expiringText, isExpiryKnown, type Expiring } from './describe.ts'
import { OcspAsker } from './ocsp-fetch.ts'
import type { Sealer } from './seal.ts'
import { runningRevision } from '../../state/passive.ts'
import { UncoveredHosts } from './uncovered.ts'
import { type ServedCertificates, servedCertificates } from './served.ts'
import { ticketKeyBytes, ticketKeysDue } from './ticket-keys.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** The part of the replicated state that the feed reads. */
export interface CertificateState {
  readonly certificates: readonly StoredCertificate[]
  readonly ticketKeys: StoredTicketKeys | undefined
  readonly active: Revision
  readonly membership: Membership
  readonly isPassive?: boolean
  replacedCertificate?(name: string): StoredCertificate | undefined
}

export interface FeedOptions {
  readonly budgets?: Budgets
  /** Undefined: this machine lacks the cluster CA's key, so it can decrypt nothing. */
  readonly sealer: Sealer | undefined
  readonly nodeId: string
  readonly log: Log
  readonly submit: (submission: Submission) => Promise<SubmitResult>
  /** Applies the material to new handshakes. */
  readonly use: (material: TlsMaterial) => Promise<void> | void
  /** Wall clock and monotonic clock, milliseconds. */
  readonly nowEpochMs?: () => number
  readonly nowMs?: () => number
}

const expiryEveryMs = 60_000
/** Interval of the check for OCSP responses that need a refresh. */
const ocspEveryMs = 5000
const logEveryMs = 24 * 3600_000
/** New certificates parsed per pass: 2,000 at once would block the main thread for a second or more. */
const maxFresh = 100
/** Certificates are parsed ahead, so that the first list of thousands is quick. */
const describedPerTick = 20
/** Delay before a failed proposal is retried. */
const retryMs = 10_000

interface Examined {
  readonly certificates: readonly StoredCertificate[]
  readonly document: ExpandedDocument
}

interface OpenedPair {
  /** Undefined: the key cannot be decrypted. */
  readonly material: KeyPairMaterial | undefined
  /** When its OCSP response becomes too old. */
  readonly staleEpochMs: number
}

export class CertificateFeed {
  /** As of the last time that all certificates were parsed. */
  served: ServedCertificates = { hosts: new Map(), missingIssuers: new Map() }
  readonly uncovered: UncoveredHosts = new UncoveredHosts()
  /** What `uncovered` was last updated for. `atMs` is Infinity during an update. */
  #uncoveredOf: (Examined & { atMs: number }) | undefined
  #servedOf: Examined | undefined
  readonly #options: FeedOptions
  readonly #nowEpochMs: () => number
  readonly #nowMs: () => number
  readonly #pairs = new WeakMap<StoredCertificate, OpenedPair>()
  readonly #authorities = new WeakMap<StoredCertificate, AuthorityMaterial>()
  #fed: (Pick<CertificateState, 'certificates' | 'ticketKeys'> & { readonly refreshed: string }) | undefined
  /** The certificate list that was last parsed completely. */
  #described: readonly StoredCertificate[] | undefined
  #isQueued = false
  #feeding: Promise<void> = Promise.resolve()
  /** When the first OCSP response in use becomes too old, wall clock. */
  #staleEpochMs = Infinity
  #problems: readonly Message[] = []
  #expiring: readonly Expiring[] = []
  #expiringOf: readonly StoredCertificate[] = []
  #expiringAtMs = -Infinity
  readonly #logged = new Map<string, number>()
  #keysSeen: { readonly generation: number; readonly atMs: number } | undefined
  #proposing = false
  readonly #ocsp: OcspAsker
  #asked = -Infinity
  #isLeader = false
  #retryAtMs = -Infinity

  constructor(options: FeedOptions) {
    this.#options = options
    this.#nowEpochMs = options.nowEpochMs ?? (() => Date.now())
    this.#nowMs = options.nowMs ?? (() => performance.now())
    this.#ocsp = new OcspAsker({
      log: options.log,
      budgets: options.budgets,
      nowEpochMs: this.#nowEpochMs,
      nowMs: this.#nowMs,
      store: (of, response) => this.#propose(of, response),
    })
  }

  /** Why this node cannot use some certificates, for its status report. */
  get problems(): readonly Message[] {
    return this.#problems
  }

  /** Expiring entries, the most urgent first. The list is at most a minute old. */
  get expiring(): readonly Expiring[] {
    return this.#expiring
  }

  /** Resolves once the proxy has what `state` holds. Costs nothing when it has it already. */
  feed(state: CertificateState): Promise<void> {
    const { certificates, ticketKeys } = state
    const refreshed = (state.active.stored.listSources ?? []).flatMap(({ authority }) => authority ?? []).join()
    const fed = this.#fed
    if (fed?.certificates === certificates && fed.ticketKeys === ticketKeys && fed.refreshed === refreshed)
      return this.#feeding
    this.#fed = { certificates, ticketKeys, refreshed }
    this.#notice(ticketKeys)
    return this.#deliver()
  }

  #deliver(): Promise<void> {
    if (this.#isQueued) return this.#feeding
    this.#isQueued = true
    this.#feeding = this.#feeding
      .then(async () => {
        this.#isQueued = false
        const { certificates, ticketKeys } = this.#fed!
        await this.#options.use(await inSlices(this.#material(certificates, ticketKeys)))
      })
      .catch((error: Error) => {
        this.#problems = [...this.#problems, certificatesMessages.notInUse({ reason: causeOf(error) })]
        this.#options.log('error', 'certificates are not in use', { error: error.message })
      })
    return this.#feeding
  }

  /** Call once a second. `leader`: this node leads and knows the commit index. */
  tick(state: CertificateState, leader: boolean): void {
    if (this.#nowEpochMs() >= this.#staleEpochMs) void this.#deliver()
    this.#lookAtExpiry(state)
    if (this.#described !== state.certificates && describeSome(state.certificates, describedPerTick))
      this.#described = state.certificates
    if (this.#described === state.certificates) this.#updateServed(state)
    this.#updateUncovered(state)
    this.#isLeader = leader
    if (!leader || this.#fed === undefined) return
    void this.#rotate(state)
    if (state.isPassive !== true && this.#nowMs() - this.#asked >= ocspEveryMs) this.#askForOcsp(state)
  }

  /** The OCSP responders, which only the leader contacts. */
  responders(): Dependency[] {
    return this.#isLeader ? this.#ocsp.dependencies((name) => this.served.hosts.get(name) ?? []) : []
  }

  #updateServed(state: CertificateState): void {
    const { certificates } = state
    const document = state.active.expanded
    if (this.#servedOf?.certificates === certificates && this.#servedOf.document.listeners === document.listeners)
      return
    this.#servedOf = { certificates, document }
    this.served = servedCertificates(certificates, document, (name) => state.replacedCertificate?.(name))
  }

  /** After a change, and otherwise once a minute, because certificates become valid and expire. */
  #updateUncovered(state: CertificateState): void {
    const { certificates } = state
    // A passive cluster serves no host, and orders no certificate.
    const document = (state.isPassive === true ? runningRevision(state) : state.active).effective
    const last = this.#uncoveredOf
    const isSame = last?.certificates === certificates && last.document.listeners === document.listeners
    if (last !== undefined && (last.atMs === Infinity || (isSame && this.#nowMs() - last.atMs < expiryEveryMs))) return
    const next = (this.#uncoveredOf = { certificates, document, atMs: Infinity })
    const standIns = standInsAmong(certificates, this.#options.sealer)
    void inSlices(this.uncovered.update(document, certificates, this.#nowMs(), standIns))
      .catch((error: Error) =>
        this.#options.log('error', 'hosts were not checked for certificates', { error: error.message }),
      )
      .finally(() => (next.atMs = this.#nowMs()))
  }

  // — TLS material for the proxy —

  *#material(certificates: readonly StoredCertificate[], ticketKeys: StoredTicketKeys | undefined): Steps<TlsMaterial> {
    const keyPairs: KeyPairMaterial[] = []
    const authorities: AuthorityMaterial[] = []
    const problems: Message[] = []
    const nowEpochMs = this.#nowEpochMs()
    const refreshed = new Set(this.#fed!.refreshed.split(','))
    this.#staleEpochMs = Infinity
    for (const stored of certificates) {
      if (stored.kind === 'authority') {
        const authority = this.#authorities.get(stored) ?? {
          name: stored.name,
          certificates: stored.certificates,
          revocations: stored.revocations,
        }
        this.#authorities.set(stored, authority)
        authorities.push(refreshed.has(stored.name) ? { ...authority, isRefreshed: true } : authority)
        continue
      }
      let pair = this.#pairs.get(stored)
      if (pair === undefined || pair.staleEpochMs <= nowEpochMs) {
        this.#pairs.set(stored, (pair = this.#open(stored)))
        yield
      }
      this.#staleEpochMs = Math.min(this.#staleEpochMs, pair.staleEpochMs)
      if (pair.material === undefined) problems.push(certificatesMessages.keyNotOpened({ name: stored.name }))
      else keyPairs.push(pair.material)
    }
    const opened =
      ticketKeys === undefined
        ? undefined
        : this.#options.sealer?.open({ ticketKeys: ticketKeys.generation }, ticketKeys.sealed)
    if (ticketKeys !== undefined && opened?.length !== ticketKeyBytes)
      problems.push(certificatesMessages.ticketKeysNotOpened())
    const logged = new Set(this.#problems.map(({ text }) => text))
    for (const { text } of problems) if (!logged.has(text)) this.#options.log('error', text)
    this.#problems = problems
    return { keyPairs, authorities, ticketKeys: opened?.length === ticketKeyBytes ? opened : undefined }
  }

  #open(stored: Extract<StoredCertificate, { kind: 'key-pair' }>): OpenedPair {
    const { name, chain, sealedKey, ocspResponse } = stored
    const { sealer } = this.#options
    const key = sealer?.open({ keyPair: name }, sealedKey)
    const origin = sealer && originOf(stored, sealer)
    const material = key && {
      name,
      chain,
      key: Buffer.from(key).toString(),
      ...(origin && { directory: origin.directory }),
    }
    const staleEpochMs =
      ocspResponse.length === 0 ? -Infinity : (ocspFactsOf(ocspResponse)?.nextUpdateEpochMs ?? Infinity)
    // An old response is worse than none: clients refuse it.
    if (material === undefined || staleEpochMs <= this.#nowEpochMs()) return { material, staleEpochMs: Infinity }
    return { material: { ...material, ocspResponse }, staleEpochMs }
  }

  /** Refreshes the OCSP responses of the certificates that listeners serve. */
  #askForOcsp({ certificates, active, membership }: CertificateState): void {
    const document = active.expanded
    this.#asked = this.#nowMs()
    const shown = new Set(document.listeners.flatMap(({ tls }) => tls?.certificates ?? []))
    this.#ocsp.look(
      certificates
        .filter((stored) => stored.kind === 'key-pair')
        .filter(({ name, ocspFetch }) => ocspFetch && shown.has(name)),
      hostsOf(document, membership),
    )
  }

  async #propose({ name, index }: StoredCertificate, response: Uint8Array): Promise<boolean> {
    const { submit, nodeId } = this.#options
    const result = await submit({
      kind: 'ocsp-put',
      actor: { name: 'system', from: '', node: nodeId },
      name,
      expect: index,
      response,
    })
    return result.ok && result.outcome.code === 'ok'
  }

  // — session tickets —

  #notice(keys: StoredTicketKeys | undefined): void {
    if (keys !== undefined && this.#keysSeen?.generation !== keys.generation)
      this.#keysSeen = { generation: keys.generation, atMs: this.#nowMs() }
  }

  async #rotate({ ticketKeys, active }: CertificateState): Promise<void> {
    const { sealer, submit, nodeId, log } = this.#options
    const nowMs = this.#nowMs()
    if (this.#proposing || nowMs < this.#retryAtMs || sealer === undefined) return
    const needed = active.expanded.listeners.some(({ tls }) => tls !== undefined && tls.certificates.length > 0)
    const seenMs = this.#keysSeen === undefined ? undefined : nowMs - this.#keysSeen.atMs
    if (!ticketKeysDue({ keys: ticketKeys, needed, seenMs: seenMs ?? 0, nowEpochMs: this.#nowEpochMs() })) return
    this.#proposing = true
    try {
      const expectGeneration = ticketKeys?.generation ?? 0
      const sealed = sealer.seal({ ticketKeys: expectGeneration + 1 }, randomBytes(ticketKeyBytes))
      const result = await submit({
        kind: 'ticket-keys',
        actor: { name: 'system', from: '', node: nodeId },
        expectGeneration,
        sealed,
      })
      if (!result.ok || result.outcome.code !== 'ok') this.#retryAtMs = this.#nowMs() + retryMs
      else log('info', 'new keys of TLS session tickets', { generation: expectGeneration + 1 })
    } catch (error) {
      this.#retryAtMs = this.#nowMs() + retryMs
      log('error', 'new keys of TLS session tickets could not be made', { error: String(error) })
    } finally {
      this.#proposing = false
    }
  }

  // — expiry —

  #lookAtExpiry({ certificates, active }: CertificateState): void {
    const nowMs = this.#nowMs()
    if (certificates === this.#expiringOf && nowMs - this.#expiringAtMs < expiryEveryMs) return
    const nowEpochMs = this.#nowEpochMs()
    let fresh = 0
    for (const one of certificates) {
      if (isExpiryKnown(one, nowEpochMs)) continue
      // The rest are parsed at the next tick, a second later.
      if (++fresh > maxFresh) return
      expiring([one], nowEpochMs)
    }
    this.#expiringOf = certificates
    this.#expiringAtMs = nowMs
    this.#expiring = withoutUnusedKeyPairs(expiring(certificates, nowEpochMs), active.expanded)
    const said = new Set<string>()
    for (const one of this.#expiring) {
      // Log once a day, and at once when the state worsens.
      const key = `${one.name} ${one.what} ${one.state} ${one.notAfterEpochMs}`
      said.add(key)
      if (nowMs - (this.#logged.get(key) ?? -Infinity) < logEveryMs) continue
      this.#logged.set(key, nowMs)
      this.#options.log(one.state === 'soon' ? 'warn' : 'error', expiringText(one, nowEpochMs), {
        certificate: one.name,
      })
    }
    for (const key of this.#logged.keys()) if (!said.has(key)) this.#logged.delete(key)
  }
}

/** Authorities always stay, because the identity provider can name one outside the document. */
function withoutUnusedKeyPairs(found: readonly Expiring[], document: ExpandedDocument): readonly Expiring[] {
  if (found.length === 0) return found
  const used = new Set(certificateNamesOf(document).map(({ name }) => name))
  for (const { text } of issuedKeyPairsOf(document)) used.add(text)
  return found.filter(({ name, kind }) => kind !== 'key-pair' || used.has(name))
}

/** The cluster's own addresses and host names. */
function hostsOf(document: ExpandedDocument, { voters, learners }: Membership): string[] {
  const places = [...voters, ...learners].flatMap(({ address, apiAddress }) => [address, apiAddress])
  return [
    ...document.vips.map(({ address }) => address),
    ...places.flatMap((place) => parseHostPort(place)?.host ?? []),
  ]
}
