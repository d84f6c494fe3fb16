/** What the pipeline keeps in git, and the edits that people make to it. It imports nothing from the product. */

export const front = '127.0.131.1'
export const ports = { http: 8080, https: 8443, partners: 8444, payroll: 8082, server: 9000, closed: 9001 } as const
export const office = '127.0.132.1'

/** The servers of each application. A site starts with the first two. */
export const applications: Readonly<Record<string, readonly string[]>> = Object.fromEntries(
  Object.entries({ shop: 4, blog: 3, wiki: 1, news: 1, pay: 1, payroll: 1 }).map(([name, count], at) => [
    name,
    Array.from({ length: count }, (_, number) => `127.0.131.${10 * (at + 1) + number}`),
  ]),
)

export interface Member {
  name: string
  address: string
  port: number
}

export interface Site {
  readonly application: string
  route: string
  pool: string
  members: Member[]
  /** The host of a policy that opens /admin only to the office. */
  policyHost?: string
  /** The route admits only the office. */
  isInternal?: boolean
}

export interface Repository {
  listener: string
  description: string
  sites: Site[]
}

export interface Random {
  chance(share: number): boolean
  pick<T>(list: readonly T[]): T
}

export const hostOf = (application: string): string => `${application}.test`
const memberAt = (address: string): Member => ({ name: `web${address.split('.')[3]}`, address, port: ports.server })
const siteOf = (application: string): Site => ({
  application,
  route: application,
  pool: application,
  members: applications[application]!.slice(0, 2).map(memberAt),
})

export const firstCommit = (): Repository => ({
  listener: 'web',
  description: 'first',
  sites: [{ ...siteOf('shop'), policyHost: hostOf('shop') }, siteOf('blog'), { ...siteOf('wiki'), isInternal: true }],
})

/** Only the intervals differ from the defaults, so that a sequence does not wait long for a check. */
export const poolOf = (name: string, members: readonly Member[]) => ({
  name,
  members,
  healthCheck: { interval: '250ms', rise: 1, fall: 1 },
})

export type Document = Record<'pools' | 'listeners' | 'sites', readonly { readonly name: string }[]>

export function documentOf({ listener, description, sites }: Repository): Document {
  const routes = [
    ...sites.map(({ application, route, pool, isInternal }) => ({
      name: route,
      hosts: [hostOf(application)],
      pool,
      ...(isInternal && { access: { allowSources: [office] } }),
    })),
    { name: 'docs', hosts: [hostOf('docs')], static: { archive: 'docs' } },
  ]
  const https = { address: front, protocol: 'https' }
  const clientAuth = { mode: 'required', authority: 'partners' }
  const listeners = [
    { name: listener, description, address: front, port: ports.http, protocol: 'http', routes },
    { name: 'secure', ...https, port: ports.https, tls: { certificates: ['front'] }, routes },
    { name: 'partners', ...https, port: ports.partners, tls: { certificates: ['pay'], clientAuth }, pool: 'pay' },
  ]
  const paths = [{ path: '/admin', access: { allowSources: [office] } }]
  return {
    pools: [...sites, siteOf('pay')].map(({ pool, members }) => poolOf(pool, members)),
    listeners,
    sites: sites.flatMap(({ application: name, policyHost }) =>
      policyHost === undefined ? [] : [{ name, hosts: [policyHost], paths }],
    ),
  }
}

/** The objects that differ. Undefined if one was removed, which a part cannot say. */
export function partOf(before: Document, after: Document): Partial<Document> | undefined {
  const part: Partial<Document> = {}
  for (const list of ['pools', 'listeners', 'sites'] as const) {
    if (before[list].some(({ name }) => !after[list].some((one) => one.name === name))) return undefined
    const known = new Set(before[list].map((one) => JSON.stringify(one)))
    const changed = after[list].filter((one) => !known.has(JSON.stringify(one)))
    if (changed.length > 0) part[list] = changed
  }
  return Object.keys(part).length === 0 ? undefined : part
}

const renamed = (name: string): string => (name.endsWith('-new') ? name.slice(0, -4) : `${name}-new`)
const spareOf = ({ application, members }: Site): string[] =>
  applications[application]!.filter((address) => !members.some((one) => one.address === address))

/** Each changes the repository or its `site`, or returns false if it does not apply. Only clients decide which do harm. */
const edits: Readonly<Record<string, (site: Site, repository: Repository, random: Random) => unknown>> = {
  'edit a description': (_, repository) => (repository.description += '.'),
  'add the site news': (_, { sites }) =>
    !sites.some(({ application }) => application === 'news') && sites.push(siteOf('news')),
  'remove the site': (site, { sites }) => sites.length > 1 && sites.splice(sites.indexOf(site), 1),
  'rename the listener': (_, repository) => (repository.listener = renamed(repository.listener)),
  'rename the route': (site) => (site.route = renamed(site.route)),
  'rename the pool': (site) => (site.pool = renamed(site.pool)),
  'rename the members': ({ members }) => members.forEach((one) => (one.name = renamed(one.name))),
  'add a member': (site) => spareOf(site).length > 0 && site.members.push(memberAt(spareOf(site)[0]!)),
  'remove a member': ({ members }, _, random) =>
    members.length > 1 && members.splice(members.indexOf(random.pick(members)), 1),
  'move to other servers': (site) => spareOf(site).length > 0 && (site.members = spareOf(site).map(memberAt)),
  'mistype one port': ({ members }, _, random) => (random.pick(members).port = ports.closed),
  'mistype all ports': ({ members }) => members.forEach((one) => (one.port = ports.closed)),
  'correct the ports': ({ members }) =>
    members.some(({ port }) => port === ports.closed) && members.forEach((one) => (one.port = ports.server)),
  'add a policy': (site) => site.policyHost === undefined && (site.policyHost = hostOf(site.application)),
  'mistype the host of a policy': (site) => !site.isInternal && (site.policyHost = `${site.application}.tset`),
  'remove the policy': (site) => site.policyHost !== undefined && delete site.policyHost,
  'restrict the route': (site) => !site.isInternal && (site.isInternal = true),
  'open the route': (site) => site.isInternal === true && delete site.isInternal,
}

/** A copy with one random edit, among those whose name matches `kinds`. */
export function edited(before: Repository, random: Random, kinds = /./) {
  for (;;) {
    const repository = structuredClone(before)
    const [name, edit] = random.pick(Object.entries(edits).filter(([one]) => kinds.test(one)))
    const site = random.pick(repository.sites)
    if (edit(site, repository, random) !== false) return { repository, title: `${name} (${site.application})` }
  }
}
