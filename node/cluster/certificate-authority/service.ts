/** Renews the cluster's CA, and on the leader reissues each member certificate that is outdated. */
import { X509Certificate } from 'node:crypto'
import type { Peer } from '../../../consensus/core/types.ts'
import type { CertificateAuthority } from '../../../consensus/identity/certificates.ts'
import { coversAddresses } from '../../../consensus/identity/names.ts'
import { pinnedFingerprint } from '../../../consensus/transport/trust.ts'
import { holdText, readHeld, readHeldIfPresent } from '../../../consensus/storage/held-files.ts'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded, type Message, messageAt, textOf } from '../../../messages/message.ts'
import type { CertificateAnnouncement, MemberCertificates } from '../../base/ipc/link.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { ClusterServiceContext, Service } from '../../services/context.ts'
import { type StoredRecord } from '../../state/records.ts'
import type { Actor } from '../../state/types.ts'
import { type Announced, Announcements } from './announcements.ts'
import { authorityDeadlines, authorityTroubles, renewalObstacle, renewBeforeMs, resetClocks } from './policy.ts'
import type { AuthorityView } from './schemas.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const importCertificates = waitingDisk.lazy(() => import('../../../consensus/identity/certificates.ts'))

const retryMs = 10_000
/** How many expiry dates of replaced CA certificates are kept, earliest first. */
const maxReplaced = 16

interface Authority {
  readonly pem: string
  readonly certificate: X509Certificate
  readonly originalFingerprint: string
}

type Context = Pick<ClusterServiceContext, 'nodeId' | 'log' | 'cluster'>

export class AuthorityService implements Service {
  readonly #context: Context
  readonly #announcements = new Announcements()
  #parsed: Authority | undefined
  #nextAttemptMs = 0

  constructor(context: Context) {
    this.#context = context
  }

  /** Records an announcement. Resolves with the certificates that its sender should install, if any. Never rejects. */
  async heard(announcement: CertificateAnnouncement): Promise<MemberCertificates | undefined> {
    const { nodeId, cluster, log } = this.#context
    try {
      if (announcement.from === nodeId) {
        holdText(cluster.directory, 'ca.pem', announcement.ca)
        holdText(cluster.directory, 'node.pem', announcement.certificate)
      }
      const authority = this.#authority()
      if (authority === undefined) return undefined
      this.#announcements.add(announcement, authority.certificate)
      if (!cluster.isLeader('even-if-passive')) return undefined
      const peer = this.#members().find(({ id }) => id === announcement.from)
      const announced = peer && this.#announcements.of(peer)
      if (peer === undefined || announced === undefined) return undefined
      if (isCurrent(announced, authority) && coversAddresses(announced.certificate, peer)) return undefined
      const { reissue } = await importCertificates()
      return { ca: authority.pem, certificate: await reissue(this.#signer(authority), announced.certificate, peer) }
    } catch (error) {
      log('error', `the certificate of ${announcement.from} cannot be renewed: ${(error as Error).message}`)
      return undefined
    }
  }

  everySecond(): void {
    const { cluster, log } = this.#context
    if (!cluster.isLeader('even-if-passive') || performance.now() < this.#nextAttemptMs) return
    if (Date.now() < (this.view()?.renewsEpochMs ?? Infinity) || this.#obstacle() !== undefined) return
    this.#nextAttemptMs = Infinity
    void this.renew(cluster.systemActor)
      .catch((error: Error) => error.message)
      .then((failure) => {
        this.#nextAttemptMs = performance.now() + retryMs
        if (failure !== undefined) log('warn', `the cluster's CA was not renewed: ${textOf(failure)}`)
      })
  }

  /** Commits a renewed CA certificate, or returns why it did not. Requires a CA, as `view` shows. */
  async renew(actor: Actor): Promise<Message | undefined> {
    const { cluster, log } = this.#context
    const obstacle = this.#obstacle()
    if (obstacle !== undefined) return obstacle
    const authority = this.#authority()!
    const expect = this.#record('certificate')?.version ?? 0
    const replaced = [...this.#replaced(), authority.certificate.validToDate.getTime()].slice(0, maxReplaced)
    const { renewAuthority } = await importCertificates()
    const renewed = await renewAuthority(this.#signer(authority), Date.now())
    const writes = [
      { key: 'certificate', value: renewed, expect },
      { key: 'replaced', value: replaced.join(' ') },
    ]
    const result = await cluster.submit({ kind: 'records', actor, table: 'authority', writes })
    if (!result.ok) return certificatesMessages.renewalUnconfirmed({ cause: messageAt(result.refusal, 'detail') })
    if (result.outcome.code !== 'ok')
      return certificatesMessages.renewalUnconfirmed({ cause: messageAt(result.outcome, 'detail') })
    const date = new X509Certificate(renewed).validToDate.toISOString().slice(0, 10)
    const detail = certificatesMessages.authorityRenewed({ date })
    log('info', detail.text, { user: actor.name })
    await cluster.submit({ kind: 'audit', actor, action: 'authority.renew', ...coded('detail', detail) })
    return undefined
  }

  /** The newest CA certificate, which this node may not have installed yet. */
  get pem(): string | undefined {
    return this.#record('certificate')?.value ?? readHeldIfPresent(this.#context.cluster.directory, 'ca.pem')
  }

  /** Undefined if the data directory has no CA. */
  view(): AuthorityView | undefined {
    const authority = this.#authority()
    if (authority === undefined) return undefined
    const { fingerprint256, validFromDate, validToDate } = authority.certificate
    return {
      fingerprint: fingerprint256.replaceAll(':', '').toLowerCase(),
      originalFingerprint: authority.originalFingerprint,
      notBeforeEpochMs: validFromDate.getTime(),
      notAfterEpochMs: validToDate.getTime(),
      renewsEpochMs: validToDate.getTime() - renewBeforeMs,
      replacedNotAfterEpochMs: this.#replaced()[0] ?? null,
      nodes: this.#members().map((peer) => {
        const announced = this.#announcements.of(peer)
        return {
          id: peer.id,
          state: announced === undefined ? 'unknown' : isCurrent(announced, authority) ? 'current' : 'pending',
          notAfterEpochMs: announced?.notAfterEpochMs ?? null,
          clockAheadMs: announced?.aheadMs ?? null,
        }
      }),
    }
  }

  /**
   * How far the other members' clocks are ahead, for comparison with this node's. `reported` covers nodes that have
   * announced nothing yet. Clocks that were reset are left out, so that two of them cannot make a correct one look wrong.
   */
  comparableClocks(reported: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
    const view = this.view()
    if (view === undefined) return reported
    const clocks = new Map(reported)
    for (const { id, clockAheadMs } of view.nodes) if (clockAheadMs !== null) clocks.set(id, clockAheadMs)
    clocks.delete(this.#context.nodeId)
    for (const { id } of resetClocks(view, Date.now())) clocks.delete(id)
    return Date.now() < view.notBeforeEpochMs ? new Map() : clocks
  }

  troubles(): NodeTrouble[] {
    const view = this.view()
    return view === undefined ? [] : authorityTroubles(view, this.#obstacle(), Date.now())
  }

  dependencies(): Dependency[] {
    const view = this.view()
    return view === undefined ? [] : authorityDeadlines(view)
  }

  metrics(page: Page): void {
    const view = this.view()
    if (view === undefined) return
    const known = view.nodes.filter(({ state }) => state !== 'unknown')
    const secondsUntil = (epochMs: number): number => (epochMs - Date.now()) / 1000
    page.gauge(
      'haechi_cluster_ca_expiry_seconds',
      'Time until the cluster CA expires.',
      secondsUntil(view.notAfterEpochMs),
    )
    page.gauge(
      'haechi_cluster_certificate_expiry_seconds',
      'Time until the certificate of a node or witness expires.',
      known.map(({ id, notAfterEpochMs }) => [{ peer: id }, secondsUntil(notAfterEpochMs!)] as const),
    )
    page.gauge(
      'haechi_cluster_clock_offset_seconds',
      'How far the clock of a node or witness is ahead of this node.',
      known.map(({ id, clockAheadMs }) => [{ peer: id }, clockAheadMs! / 1000] as const),
    )
  }

  #obstacle(): Message | undefined {
    const { membership } = this.#context.cluster.state()
    const aheadMs = (peer: Peer): number | undefined =>
      peer.id === this.#context.nodeId ? 0 : this.#announcements.of(peer)?.aheadMs
    return renewalObstacle(membership.voters.map(aheadMs))
  }

  #authority(): Authority | undefined {
    const { pem } = this
    if (pem !== undefined && pem !== this.#parsed?.pem) {
      const certificate = new X509Certificate(pem)
      this.#parsed = { pem, certificate, originalFingerprint: pinnedFingerprint(certificate) }
    }
    return this.#parsed
  }

  #signer({ pem }: Authority): CertificateAuthority {
    return { certificatePem: pem, keyPem: readHeld(this.#context.cluster.directory, 'ca.key') }
  }

  /** When the replaced CA certificates that are still valid expire. */
  #replaced(): number[] {
    const all = this.#record('replaced')?.value.split(' ').map(Number) ?? []
    return all.filter((epochMs) => epochMs > Date.now())
  }

  #record(key: 'certificate' | 'replaced'): StoredRecord | undefined {
    return this.#context.cluster.state().records('authority').entries.get(key)
  }

  #members(): Peer[] {
    const { voters, learners } = this.#context.cluster.state().membership
    return [...voters, ...learners]
  }
}

/** A member's certificate expires with the CA certificate that it was issued under, and each renewal expires later. */
function isCurrent({ ca, notAfterEpochMs }: Announced, { pem, certificate }: Authority): boolean {
  return ca === pem && notAfterEpochMs === certificate.validToDate.getTime()
}
