/** Refreshes the revocation lists of authorities, and decides when the next download is due. */
import { MessageError } from '../../../../messages/message.ts'
import { inTurn } from '../../../base/slices/slices.ts'
import { stateLimits } from '../../../state/bounded.ts'
import { copyOf, originOf } from '../../../state/list-copies.ts'
import { listRecordsLevel as level } from '../../../state/records.ts'
import type { StoredCertificate } from '../../../state/types.ts'
import { revocationBlocks } from '../../../traffic/certificates/revocation-list.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import { submit, type Cluster, type Refresh } from './refresh.ts'
import { mergedLists, renewalDueOf, verifiedLists } from './revocations.ts'

type Authority = Extract<StoredCertificate, { kind: 'authority' }>

export class RevocationSources {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** The log index of the last upload of the source's authority. */
  uploadIndex(source: ListSource): number | undefined {
    return this.#authority(source)?.index
  }

  /** An upload may lack the downloaded lists. The next refresh tries again, and reports a failure. */
  uploaded(source: ListSource): void {
    this.#install(source, []).catch(() => undefined)
  }

  /** The time from a download until the next one, if that is needed before `refreshInterval` has passed. */
  nextDownloadInMs(source: ListSource, downloadedEpochMs: number): number {
    const dueEpochMs = renewalDueOf(this.#authority(source)?.revocations ?? '') ?? Infinity
    return (dueEpochMs - downloadedEpochMs) / 2
  }

  /** When the lists of the authority `name` should have been replaced, if a source supplies all of them. */
  renewalDue(name: string): number | undefined {
    const state = this.#cluster.state()
    const source = state.document.listSources?.find(({ authority }) => authority === name)
    const revocations = source && this.#authority(source)?.revocations
    if (source === undefined || revocations === undefined) return undefined
    // A list that no URL supplies is still a person's job.
    const downloaded = copyOf(source, state)?.items ?? []
    const isRefreshed = revocationBlocks(revocations).every((pem) => downloaded.includes(`${pem.trim()}\n`))
    return isRefreshed ? renewalDueOf(revocations) : undefined
  }

  /** One CA's broken URL does not hold back the lists of the others. */
  async refresh(refresh: Refresh): Promise<void> {
    const { source } = refresh
    const authority = this.#authority(source)
    if (authority === undefined) return
    const results = await Promise.allSettled(
      source.urls.map((_url, at) =>
        refresh.read(at, stateLimits.certificateBytes, ({ body }) =>
          inTurn(() => verifiedLists(body, authority, Date.now())),
        ),
      ),
    )
    const fresh = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    const failure = results.find((result) => result.status === 'rejected')
    try {
      if (fresh.length > 0) await this.#install(source, fresh, refresh)
    } catch (error) {
      throw failure?.reason ?? error
    }
    if (failure !== undefined) throw failure.reason
  }

  #authority({ authority }: ListSource): Authority | undefined {
    const stored = authority === undefined ? undefined : this.#cluster.state().certificate(authority)
    return stored?.kind === 'authority' ? stored : undefined
  }

  /** Puts the newest lists into the authority. With `refresh`, the downloaded ones among them become its copy. */
  async #install(source: ListSource, fresh: readonly string[], refresh?: Refresh): Promise<void> {
    const cluster = this.#cluster
    const downloaded = [...(copyOf(source, cluster.state())?.items ?? []), ...fresh.map((pem) => `${pem.trim()}\n`)]
    const authority = this.#authority(source)
    if (authority === undefined || downloaded.length === 0) return
    const merged = await inTurn(() => mergedLists(authority, downloaded))
    const revocations = merged.join('')
    if (authority.certificates.length + revocations.length > stateLimits.certificateBytes)
      throw new MessageError(listsMessages.tooLarge({ max: stateLimits.certificateBytes }))
    if (refresh !== undefined) {
      if (!refresh.isCurrent()) return
      await refresh.store({ origin: originOf(source), items: merged.filter((pem) => downloaded.includes(pem)) })
    }
    if (revocations === authority.revocations || this.#authority(source) !== authority) return
    const { name, index: expect } = authority
    await submit(cluster, { kind: 'revocations-put', level, actor: cluster.systemActor, name, expect, revocations })
  }
}
