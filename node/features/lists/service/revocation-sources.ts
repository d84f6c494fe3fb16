/** Refreshes the revocation lists of authorities, and decides when the next download is due. */
import { certificatesMessages } from '../../../../messages/en/certificates.ts'
import { MessageError } from '../../../../messages/message.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import {
  graceMsOf,
  isAheadOf,
  isDelta,
  isOlder,
  listsOf,
  seriesOf,
  withoutFullList,
  type RevocationList,
} from '../../../base/x509/crl.ts'
import { sha256Hex } from '../../../config/values/sha256.ts'
import type { Deadline } from '../../../observe/dependencies/dependency.ts'
import { stageOf } from '../../../observe/dependencies/warning.ts'
import { stateLimits } from '../../../state/bounded.ts'
import { largeListsLevel, sizeProblem } from '../../../state/certificates.ts'
import { copyOf, originOf, type ListCopy } from '../../../state/list-copies.ts'
import type { StoredCertificate } from '../../../state/types.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import { submit, type Cluster, type Refresh } from './refresh.ts'
import { deadlineOf, leadsAfter, nextDownloadInMs, type Leads, type Period } from './revocation-schedule.ts'
import { mergedLists, verifiedLists } from './revocations.ts'

type Authority = Extract<StoredCertificate, { kind: 'authority' }>

/** A list in use, without its entries. */
interface Held {
  readonly period: Period
  readonly isDelta: boolean
  readonly isDownloaded: boolean
  readonly leads: Leads
}

/** A copy names a longer list by its hash, so that the log and the state hold it once. */
const maxCopiedBytes = 8 * 1024
const urgency = ['expired', 'last', 'warning', 'early', 'ok']

const isInCopy = (copy: ListCopy | undefined, { pem }: RevocationList): boolean =>
  copy !== undefined && (copy.items.includes(pem) || copy.items.includes(sha256Hex(pem)))

const leadsKeyOf = (list: RevocationList): string => sha256Hex(seriesOf(list)).slice(0, 16)

export class RevocationSources {
  readonly #cluster: Cluster
  readonly #held = new WeakMap<Authority, { readonly copy: ListCopy | undefined; readonly lists: readonly Held[] }>()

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
    const lists = this.#heldLists(source).filter(({ isDownloaded }) => isDownloaded)
    return Math.min(...lists.map(({ period, leads }) => nextDownloadInMs(period, leads, downloadedEpochMs)))
  }

  /** Of the downloaded lists; Infinity without any. */
  shortestGraceMs(source: ListSource): number {
    const lists = this.#heldLists(source).filter(({ isDownloaded }) => isDownloaded)
    return Math.min(...lists.map(({ period }) => graceMsOf(period)))
  }

  /** The most urgent date of the full lists of the authority `name`, if a source supplies any of them. */
  deadline(name: string): Deadline | undefined {
    const source = this.#cluster.state().document.listSources?.find(({ authority }) => authority === name)
    const lists = (source === undefined ? [] : this.#heldLists(source)).filter((list) => !list.isDelta)
    if (!lists.some(({ isDownloaded }) => isDownloaded)) return undefined
    const rank = (deadline: Deadline): number => urgency.indexOf(stageOf(deadline, Date.now()))
    return lists
      .map(({ period, leads, isDownloaded }): Deadline => {
        const { thisUpdateEpochMs: startEpochMs, nextUpdateEpochMs: endEpochMs = Infinity } = period
        // A list that no URL supplies, such as that of an offline root, is still a person's job.
        return isDownloaded ? deadlineOf(period, leads) : { startEpochMs, endEpochMs }
      })
      .filter(({ endEpochMs }) => endEpochMs < Infinity)
      .sort((a, b) => rank(a) - rank(b) || a.endEpochMs - b.endEpochMs)[0]
  }

  /** Empty if a CA lacks its full list, which no schedule may hide. */
  #heldLists(source: ListSource): readonly Held[] {
    const authority = this.#authority(source)
    if (authority === undefined) return []
    const copy = copyOf(source, this.#cluster.state())
    const known = this.#held.get(authority)
    if (known !== undefined && known.copy === copy) return known.lists
    const all = listsOf(authority.revocations)
    const usable = withoutFullList(all).length > 0 ? [] : all.filter(({ isSupported }) => isSupported)
    const lists = usable.map((list): Held => {
      const { thisUpdateEpochMs, nextUpdateEpochMs, nextPublishEpochMs } = list
      return {
        period: { thisUpdateEpochMs, nextUpdateEpochMs, nextPublishEpochMs },
        isDelta: isDelta(list),
        isDownloaded: isInCopy(copy, list),
        leads: copy?.leads?.[leadsKeyOf(list)] ?? [],
      }
    })
    this.#held.set(authority, { copy, lists })
    return lists
  }

  /** One CA's broken URL does not hold back the lists of the others. */
  async refresh(refresh: Refresh): Promise<void> {
    const { source } = refresh
    const authority = this.#authority(source)
    if (authority === undefined) return
    const results = await Promise.allSettled(
      source.urls.map((_url, at) =>
        refresh.read(at, stateLimits.revocationsBytes, ({ body }) =>
          inSlices(verifiedLists(body, authority, Date.now())),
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
    const known = [...fresh, ...listsOf(authority.revocations)]
    const number = fresh.find((list) => isAheadOf(list, known))?.baseNumber?.toString()
    if (number !== undefined) throw new MessageError(certificatesMessages.deltaAhead({ number }))
  }

  #authority({ authority }: ListSource): Authority | undefined {
    const stored = authority === undefined ? undefined : this.#cluster.state().certificate(authority)
    return stored?.kind === 'authority' ? stored : undefined
  }

  /** Puts the newest lists into the authority. With `refresh`, the downloaded ones among them become its copy. */
  async #install(source: ListSource, fresh: readonly RevocationList[], refresh?: Refresh): Promise<void> {
    const cluster = this.#cluster
    const copy = copyOf(source, cluster.state())
    const downloaded = [...fresh, ...(copy?.items ?? []).flatMap(listsOf)]
    const authority = this.#authority(source)
    if (authority === undefined || downloaded.length === 0) return
    const merged = await inSlices(mergedLists(authority, downloaded, Date.now()))
    const revocations = merged.map(({ pem }) => pem).join('')
    const isChanged = revocations !== authority.revocations
    const content = { ...authority, revocations }
    if (sizeProblem(content, largeListsLevel) !== undefined)
      throw new MessageError(listsMessages.tooLarge({ max: stateLimits.revocationsBytes }))
    if (refresh !== undefined) {
      if (!refresh.isCurrent()) return
      const own = merged.filter((list) => downloaded.includes(list) || isInCopy(copy, list))
      const items = own.map(({ pem }) => (pem.length > maxCopiedBytes ? sha256Hex(pem) : pem))
      const leads = leadsOf(own, listsOf(authority.revocations), copy)
      await refresh.store({ origin: originOf(source), items, leads })
    }
    if (!isChanged || this.#authority(source) !== authority) return
    const { name, index: expect } = authority
    await submit(cluster, { kind: 'revocations-put', actor: cluster.systemActor, name, expect, revocations })
  }
}

/** Adds the lead of each list that has just replaced a downloaded one. */
function leadsOf(
  lists: readonly RevocationList[],
  held: readonly RevocationList[],
  copy: ListCopy | undefined,
): Record<string, Leads> {
  return Object.fromEntries(
    lists.map((list) => {
      const leads = copy?.leads?.[leadsKeyOf(list)] ?? []
      const previous = held.find((one) => seriesOf(one) === seriesOf(list) && isOlder(one, list) && isInCopy(copy, one))
      return [leadsKeyOf(list), previous === undefined ? leads : leadsAfter(leads, previous, list)]
    }),
  )
}
