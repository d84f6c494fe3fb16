/**
 * For tests: random moves, canaries, renames and mounts of three sticky sites, each with an office-only path. The
 * judge knows from the commands which servers are in service, and otherwise sees only real requests.
 */
import { atOnce } from '../../../base/slices/steps.ts'
import { followRenames, noNames, type PersistenceNames } from '../../../config/change/persistence-names.ts'
import type { ConfigurationDocument, Pool } from '../../../config/schema/document.ts'
import { poolNameOf, type ServerOwner } from '../../../config/expansion/own-pools.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { withExpandedEdits } from '../../../config/expansion/write-back.ts'
import type { TestProxy } from '../../../traffic/proxy/testing/proxy.ts'
import type { CanaryBody, EditBody } from '../api-schemas.ts'
import { setAccess } from '../edit/access.ts'
import { setCanary } from '../edit/canary.ts'
import { converted, historyOf, outcomeOf, valid, type Change } from './drafts.ts'
import { SiteDraft } from '../edit/draft.ts'
import { editSite } from '../edit/edit.ts'
import { previousOf } from '../edit/previous.ts'
import { type Browser, visit } from './visits.ts'
import { effectiveOf, expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

interface Setting {
  readonly proxy: TestProxy
  pick<Item>(items: readonly Item[]): Item
  newServer(): number
}

/** Servers are their ports. */
interface Service {
  readonly stable: readonly number[]
  readonly draining: readonly number[]
  readonly canary?: readonly number[]
  /** The stable servers before the last move. */
  readonly former?: readonly number[]
}

interface Site {
  readonly name: string
  readonly host: string
  service: Service
  readonly visitors: (Browser & { server?: number })[]
  readonly adminPath: string
  /** The clients that may use that path. */
  readonly allowed: string[]
  /** The sites whose servers it has at `/NAME`. */
  readonly mounts: Set<Site>
}

const names: readonly string[] = ['shop', 'blog', 'wiki']
const [office, branch, stranger] = ['127.0.2.1', '127.0.2.2', '127.0.2.3']
const maxVisitors: number = 7
const store = { certificates: [], hostsOf: (): undefined => undefined }

/** They count on across sequences, because these share a proxy with its session table. */
let [revision, visitorCount] = [0, 0]

const textsOf = (ports: readonly number[]): string[] => ports.map((port) => `127.0.0.1:${port}`)
const poolOf = (name: string, ports: readonly number[]): object => ({
  name,
  members: ports.map((port, at) => ({ name: `web${at}`, address: '127.0.0.1', port })),
})

export class MoveSequence {
  readonly titles: string[] = []
  readonly refusals: string[] = []
  readonly #setting: Setting
  readonly #sites: readonly Site[]
  readonly #documents: ConfigurationDocument[] = []
  #names: PersistenceNames = noNames

  constructor(setting: Setting) {
    this.#setting = setting
    this.#sites = names.map((name) => ({
      name,
      host: `${name}.test`,
      service: { stable: this.#newServers(), draining: [] },
      visitors: [],
      adminPath: '/admin',
      allowed: [office],
      mounts: new Set(),
    }))
  }

  /** @returns the first fault */
  async play(steps: number): Promise<string | undefined> {
    await this.#apply(this.#setting.pick([this.#inRoutes, this.#asEntries]).call(this))
    for (const { host } of this.#sites) await this.#apply(converted(this.#document, host, store))
    for (let step = 0; ; step++) {
      for (const site of this.#sites) {
        const fault = (await this.#judgeSessions(site)) ?? (await this.#judgeGuards(site))
        if (fault !== undefined) return `${site.host}: ${fault}`
      }
      if (step === steps) return undefined
      await this.#step(this.#setting.pick(this.#sites))
    }
  }

  get #document(): ConfigurationDocument {
    return this.#documents.at(-1)!
  }

  #newServers(): number[] {
    return [this.#setting.newServer(), this.#setting.newServer()]
  }

  #asEntries(): ConfigurationDocument {
    const { proxy, pick } = this.#setting
    const sites = this.#sites.map(({ name, host, adminPath, service }) => ({
      name,
      hosts: [host],
      listen: [{ address: '127.0.0.1', httpPort: proxy.port }],
      servers: textsOf(service.stable),
      persistence: { type: pick(['cookie', 'cookie', 'source']) },
      paths: [
        { path: adminPath, access: { allowSources: [office] } },
        { path: '/reports', timeouts: { serverIdle: '5m' } },
      ],
    }))
    return valid({ sites })
  }

  #inRoutes(): ConfigurationDocument {
    const { proxy, pick } = this.#setting
    const routes = this.#sites.flatMap(({ name, host }) => [
      { name: `${name}-slow`, hosts: [host], paths: ['/reports'], pool: name, timeouts: { serverIdle: '5m' } },
      { name, hosts: [host], pool: name },
    ])
    return valid({
      pools: this.#sites.map(({ name, service }) => ({
        ...poolOf(name, service.stable),
        persistence: { type: pick(['cookie', 'cookie', 'source']) },
      })),
      listeners: [{ name: 'web', address: '127.0.0.1', port: proxy.port, routes }],
      sites: this.#sites.map(({ name, host, adminPath }) => ({
        name,
        hosts: [host],
        paths: [{ path: adminPath, access: { allowSources: [office] } }],
      })),
    })
  }

  /** Follows renames, as a node does. It reports no health, so new members serve before their first check. */
  async #apply(document: ConfigurationDocument): Promise<void> {
    const expanded = expandedOf(document)
    this.#names = followRenames(expandedOf(this.#documents.at(-1) ?? document), expanded, this.#names)
    this.#documents.push(document)
    await this.#setting.proxy.proxy.apply(++revision, effectiveOf(document), this.#names)
  }

  /** @returns whether the change was applied */
  async #change(site: Site, body: object, change: Change): Promise<boolean> {
    const title = `${site.name} ${JSON.stringify(body)}`
    let next: ConfigurationDocument
    try {
      next = outcomeOf(this.#document, site.host, store, change).document
    } catch (error) {
      if (!(error instanceof Error) || error.cause === undefined) throw error
      this.refusals.push(`${title}: ${String(error.cause)}`)
      return false
    }
    this.titles.push(title)
    await this.#apply(next)
    return true
  }

  async #edit(site: Site, body: EditBody | CanaryBody, service: Service = site.service): Promise<boolean> {
    const isApplied = await this.#change(site, body, (draft) =>
      'percent' in body ? setCanary(draft, body) : editSite(draft, body),
    )
    if (isApplied) site.service = service
    return isApplied
  }

  #step(site: Site): Promise<unknown> {
    const { pick } = this.#setting
    const { stable, former } = site.service
    const moves = [
      () => this.#moveToServers(site, pick([this.#newServers(), [stable[0]!, this.#setting.newServer()]])),
      () => this.#moveToPool(site),
      () => (former === undefined ? this.#moveToServers(site, this.#newServers()) : this.#goBack(site, former)),
      () => this.#startCanary(site),
    ]
    const steps = site.service.canary === undefined ? moves : moves.map(() => () => this.#continueCanary(site))
    return pick<() => Promise<unknown>>([
      ...steps,
      () => this.#rename(site),
      () => this.#mount(site),
      () => pick([this.#mount, this.#allowBranch]).call(this, site),
    ])()
  }

  #moveToServers(site: Site, ports: readonly number[]): Promise<unknown> {
    const { stable, draining } = site.service
    const drains = this.#setting.pick([true, true, false])
    const leaving = (drains ? [...draining, ...stable] : []).filter((port) => !ports.includes(port))
    const body = { servers: textsOf(ports), ...(!drains && { drain: '0s' }) }
    return this.#edit(site, body, { stable: ports, draining: leaving, former: stable })
  }

  /** A pool without any settings. */
  async #addPool(ports: readonly number[]): Promise<string> {
    const name = `pool-${ports[0]}`
    await this.#apply(valid({ ...this.#document, pools: [...this.#document.pools, poolOf(name, ports)] }))
    return name
  }

  async #moveToPool(site: Site): Promise<unknown> {
    const stable = this.#newServers()
    const pool = await this.#addPool(stable)
    return this.#edit(site, { pool }, { stable, draining: [], former: site.service.stable })
  }

  #goBack(site: Site, former: readonly number[]): Promise<unknown> {
    const documents = this.#documents
    const history = historyOf(documents)
    const pool = atOnce(previousOf(history, SiteDraft.of(revisionOf(this.#document), site.host, store)!))?.pool
    if (pool === undefined) return this.#moveToServers(site, former)
    return this.#edit(site, { pool }, { stable: former, draining: [], former: site.service.stable })
  }

  async #startCanary(site: Site): Promise<unknown> {
    const { pick } = this.#setting
    const canary = this.#newServers()
    const target = pick([true, false]) ? { pool: await this.#addPool(canary) } : { servers: textsOf(canary) }
    return this.#edit(site, { ...target, percent: pick([10, 50, 90]) }, { ...site.service, canary })
  }

  #continueCanary(site: Site): Promise<unknown> {
    const { canary = [], ...without } = site.service
    const percent = this.#setting.pick([0, 5, 50, 99.9, 100, 100])
    const { entry } = SiteDraft.of(revisionOf(this.#document), site.host, store)!
    // Only a list of servers can drain beside its successor.
    const drains = entry?.servers !== undefined && entry.canary?.servers !== undefined
    const draining = drains ? [...without.draining, ...without.stable] : []
    const finished = percent === 0 ? without : { stable: canary, draining, former: without.stable }
    const finish = percent === 0 || (percent === 100 && this.#setting.pick([true, true, false]))
    return this.#edit(site, { servers: textsOf(canary), percent, finish }, finish ? finished : site.service)
  }

  /** Renames one of the site's pools, its members, or both, as in a file. */
  #rename(site: Site): Promise<unknown> {
    const { pick } = this.#setting
    const { route } = SiteDraft.of(revisionOf(this.#document), site.host, store)!.main!
    const old = route.pool ?? pick(route.pools!).pool
    const suffix = this.#documents.length
    const [name, renamesMembers] = pick<[string, boolean]>([
      [`renamed-${suffix}`, false],
      [`renamed-${suffix}`, true],
      [old, true],
    ])
    const expanded = expandedOf(this.#document)
    const withMembers = (pool: Pool): Pool =>
      pool.name === old && renamesMembers
        ? { ...pool, members: pool.members.map((member, at) => ({ ...member, name: `m${suffix}-${at}` })) }
        : pool
    const edited = withExpandedEdits(revisionOf(this.#document).expansion, {
      ...expanded,
      pools: expanded.pools.map(withMembers),
    })
    if (!edited.ok) throw new Error(JSON.stringify(edited.problems))
    const { pools, sites } = edited.document
    const renamedIn = <Owner extends ServerOwner>(entry: SiteEntry, owner: Owner): Owner =>
      owner.servers !== undefined && poolNameOf(entry, owner) === old ? { ...owner, poolName: name } : owner
    const next = {
      ...edited.document,
      pools: pools.map((pool) => (pool.name === old ? { ...pool, name } : pool)),
      sites: sites!.map((entry) => ({
        ...renamedIn(entry, entry),
        canary: entry.canary && renamedIn(entry, entry.canary),
      })),
    }
    const text = JSON.stringify(next, (key, value: unknown) => {
      if (key === 'formerPools') return (value as string[]).map((one) => (one === old ? name : one))
      return key === 'pool' && value === old ? name : value
    })
    this.titles.push(`rename ${old} to ${name}${renamesMembers ? ' with members' : ''}`)
    return this.#apply(valid(JSON.parse(text)))
  }

  async #mount(site: Site): Promise<void> {
    const owner = this.#setting.pick(this.#sites.filter((other) => other !== site))
    const { name, service } = owner
    const rules = [{ path: `/${name}`, servers: textsOf(service.stable), replacePrefix: '/' }]
    // Guards are not copied, so the operator adds this one.
    const guard = { path: `/${name}${owner.adminPath}`, allow: [office] }
    if (!(await this.#change(site, guard, (draft) => setAccess(draft, guard)))) return
    if (await this.#edit(site, { rules })) site.mounts.add(owner)
  }

  async #allowBranch(site: Site): Promise<void> {
    const body = { path: site.adminPath, allow: [branch] }
    if (await this.#change(site, body, (draft) => setAccess(draft, body))) site.allowed.push(branch)
  }

  /** A new visitor arrives. Then all click once, in an order that varies, so that round robin cannot look sticky. */
  async #judgeSessions({ host, service, visitors }: Site): Promise<string | undefined> {
    const { proxy, pick } = this.#setting
    const open = [...service.stable, ...(service.canary ?? [])]
    const number = ++visitorCount
    visitors.push({ address: `127.1.${Math.floor(number / 250)}.${1 + (number % 250)}`, cookies: new Map() })
    if (visitors.length > maxVisitors) visitors.splice(pick([...visitors.keys()].slice(0, -1)), 1)
    for (const visitor of pick([visitors, visitors.toReversed()])) {
      const { server: old } = visitor
      const { reply, path } = (await visit(proxy.port, false, host, [pick(['/', '/reports/x'])], visitor))[0]!
      const server = Number(/^200 (\d+)/.exec(reply)?.[1])
      const stays = old !== undefined && [...open, ...service.draining].includes(old)
      // A visitor who returns to a pool may still have a session on one of its draining servers.
      const isRight = stays ? server === old : open.includes(server) || (old !== undefined && this.#drains(server))
      if (!isRight) return `a visitor of ${old ?? 'no server'} got ${reply} for ${path}`
      visitor.server = server
    }
    return undefined
  }

  #drains(port: number): boolean {
    return expandedOf(this.#document).pools.some(({ members }) =>
      members.some((one) => one.port === port && one.state === 'drain'),
    )
  }

  async #judgeGuards({ host, adminPath, allowed, mounts }: Site): Promise<string | undefined> {
    const paths = [adminPath, ...[...mounts].map((one) => `/${one.name}${one.adminPath}`)].map((path) => `${path}/x`)
    for (const address of [office, branch, stranger]) {
      const visits = await visit(this.#setting.proxy.port, false, host, paths, { address, cookies: new Map() })
      for (const { path, reply } of visits) {
        const owner = this.#sites.find(({ name }) => path.startsWith(`/${name}/`))
        const isAllowed = (owner?.allowed ?? allowed).includes(address)
        // A mount has a guard of its own, which a client that is allowed later is not in.
        if (owner !== undefined && isAllowed && address !== office) continue
        if (reply.slice(0, 3) !== (isAllowed ? '200' : '403')) return `${address} got ${reply} for ${path}`
      }
    }
    return undefined
  }
}
