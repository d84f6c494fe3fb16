/** The effective, expanded document that one node serves. Logs discovery changes, and reports when to expand again. */
import { networkInterfaces } from 'node:os'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { DiscoveryView } from '../../observe/schemas.ts'
import { withServerStates } from '../../config/schema/effective.ts'
import { serverStatesOf } from './server-states.ts'
import type { DiscoveryResults } from '../../state/discovery.ts'
import { applyDeadlines, type Deadlines } from './deadlines.ts'
import { expandDocument, type Expansion } from './expand.ts'
import { withOverlap, type HealthOf } from './overlap.ts'

export interface ActiveMembersOptions {
  readonly log: Log
  readonly healthOf: HealthOf
  /** Addresses of the other nodes, where their wildcard listeners accept connections. */
  readonly nodeAddresses?: () => readonly string[]
  /** The deadline of a drain has passed. It is called every second until the next `update`. */
  readonly onDeadline?: () => void
}

interface Logged {
  readonly members: string
  readonly error: string
}

/** Member names in one log line. */
const maxLogged = 20

export class ActiveMembers {
  readonly #options: ActiveMembersOptions
  #configured: EffectiveDocument | undefined
  #active: Expansion | undefined
  #hasOverlap = false
  /** Those of `#configured`. */
  #deadlines: Deadlines | undefined
  #deadlineTimer: NodeJS.Timeout | undefined
  /** What was last logged, by pool and then by `pool/member`. */
  readonly #logged = new Map<string, ReadonlyMap<string, Logged>>()

  constructor(options: ActiveMembersOptions) {
    this.#options = options
  }

  /** Whether replaced members are still in service. Then `update` is due after every change of health. */
  get hasOverlap(): boolean {
    return this.#hasOverlap
  }

  /** The document to apply now. */
  update(effective: EffectiveDocument, results: DiscoveryResults): EffectiveDocument {
    const configured = this.#withDeadlines(effective)
    const next = this.#expand(configured, results)
    const active = this.#active?.document.pools ?? []
    const overlapping = withOverlap(configured, next, active, this.#options.healthOf)
    this.#hasOverlap = overlapping !== next.document
    const document = this.#hasOverlap ? withServerStates(overlapping, serverStatesOf(configured, results)) : overlapping
    this.#configured = effective
    this.#logChanges(next, this.#active?.sources)
    this.#active = { document, sources: next.sources }
    return document
  }

  /** For views: the active expansion, or a preview if this document is not applied yet. */
  view(configured: EffectiveDocument, results: DiscoveryResults): Expansion {
    if (configured === this.#configured) return this.#active!
    return this.#expand(applyDeadlines(configured, Date.now()).document, results)
  }

  #withDeadlines(configured: EffectiveDocument): EffectiveDocument {
    const known = configured === this.#configured ? this.#deadlines : undefined
    if (known !== undefined && Date.now() < known.nextEpochMs) return known.document
    const { document, nextEpochMs } = (this.#deadlines = applyDeadlines(configured, Date.now()))
    clearInterval(this.#deadlineTimer)
    // Polled, because the clock may be set.
    if (nextEpochMs < Infinity)
      this.#deadlineTimer = setInterval(() => Date.now() >= nextEpochMs && this.#options.onDeadline?.(), 1000).unref()
    return document
  }

  #expand(configured: EffectiveDocument, results: DiscoveryResults): Expansion {
    const own = results.size === 0 ? [] : [...interfaceAddresses(), ...(this.#options.nodeAddresses?.() ?? [])]
    const { document, sources } = expandDocument(configured, results, own)
    return { document: withServerStates(document, serverStatesOf(configured, results)), sources }
  }

  #logChanges({ document, sources }: Expansion, previous: Expansion['sources'] | undefined): void {
    const { log } = this.#options
    for (const name of this.#logged.keys()) if (!sources.has(name)) this.#logged.delete(name)
    for (const pool of sources.size === 0 ? [] : document.pools) {
      const views = sources.get(pool.name)
      // A pool keeps its views for as long as its members stay the same.
      if (views === undefined || views === previous?.get(pool.name)) continue
      const [before, logged] = [this.#logged.get(pool.name), new Map<string, Logged>()]
      this.#logged.set(pool.name, logged)
      for (const view of views) {
        const { member, name, error, type } = view
        const key = `${pool.name}/${member}`
        if (type !== undefined) {
          if (view.state === 'pending') continue
          logged.set(key, { members: '', error })
          this.#logSource(key, view, before?.get(key))
          continue
        }
        const prefix = `${member}@`
        const names = pool.members.filter((one) => one.name.startsWith(prefix)).map((one) => one.name)
        const last = before?.get(key) ?? { members: '', error: '' }
        logged.set(key, { members: names.join(), error })
        if (names.join() !== last.members) {
          log('info', `member ${key}: ${name} resolved`, { count: names.length, members: names.slice(0, maxLogged) })
        }
        if (error === last.error) continue
        if (error === '') log('info', `member ${key}: ${name} resolves again`)
        else log('warn', `member ${key}: resolving ${name} failed: ${error}`, { membersInUse: names.length })
      }
    }
  }

  /** A source can change many times a second, so only its first list and its failures are logged. */
  #logSource(key: string, { name, members, error }: DiscoveryView, last: Logged | undefined): void {
    if (error === last?.error) return
    if (error === '') this.#options.log('info', `source ${key}: watching ${name}`, { count: members })
    else this.#options.log('warn', `source ${key}: ${error}`, { membersInUse: members })
  }
}

function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address))
  } catch {
    // Out of descriptors, or netlink is not allowed. Loopback, VIPs and node addresses are still recognized.
    return []
  }
}
