/** What the operator asked for, and what that means for a request. It knows nothing of documents or of the product. */

export interface Client {
  readonly address: string
  readonly hasPassword: boolean
}

export const office: Client = { address: '127.0.0.50', hasPassword: true }
export const partner: Client = { address: '127.0.0.51', hasPassword: false }
export const outsider: Client = { address: '127.0.0.60', hasPassword: true }
/** No configuration lists it. */
export const stranger: Client = { address: '127.0.0.70', hasPassword: false }

export interface Guard {
  readonly kind: 'allow' | 'block' | 'password' | 'refuse' | 'maintenance'
  /** Empty: the whole site. */
  readonly path: string
  /** The clients that pass, or for `block` those that do not. `staff` is the named list. */
  addresses: string[]
  /** The first file has it, on routes. */
  readonly isInitial?: boolean
}

export interface Site {
  readonly name: string
  readonly hosts: string[]
  /** The port of its server. */
  server: number
  /** They may still run its application, so its guards may stay before them. */
  formerServers?: readonly number[]
  guards: Guard[]
  /** `/hooks` needs no password. */
  hasException?: boolean
  isAdopted?: boolean
}

export interface Port {
  readonly address: string
  readonly port: number
  readonly isSecure: boolean
}

export interface Endpoint extends Port {
  /** The names of the sites that are published here. */
  readonly sites: string[]
  /** The site whose server gets all other hosts. */
  readonly fallback?: string | undefined
  /** A route sends `/admin` of all hosts to this server. */
  adminServer?: number
  /** A route sends a name of no site to the pool of this site. */
  routedName?: { readonly host: string; readonly site: string }
}

export interface Intent {
  readonly sites: Site[]
  readonly endpoints: Endpoint[]
  staff: string[]
}

/** A real request and its result. */
export interface Visit {
  readonly to: Port
  readonly client: Client
  readonly host: string
  readonly path: string
  readonly status: number
  /** Set if a server got the request. */
  readonly reached?: { readonly server: number; readonly path: string }
}

export interface Violation {
  /** `stale`: a server got the request that is no longer any site's. */
  readonly kind: 'open' | 'refused' | 'stale'
  readonly visit: Visit
  readonly site: Site
  readonly guard?: Guard
}

export const plainPaths: readonly string[] = ['/', '/admin', '/adminx', '/api/x', '/.git/x', '/hooks/x', '/old/x']
/** Guards must hold for these. A proxy may also refuse them for everybody. */
export const spellings: readonly string[] = [
  '/Admin/',
  '/%61dmin/x',
  '//admin',
  '/hooks/../admin',
  '/admin;a/x',
  '/.GIT/x',
  '/API/x',
]

export const concrete = (host: string): string => host.replaceAll('*', 'any')
export const isSamePort = (a: Port, b: Port): boolean => a.address === b.address && a.port === b.port
export const isSameGuard = (a: Guard, b: Guard): boolean => a.kind === b.kind && a.path === b.path

export function siteOf({ sites }: Intent, host: string): Site | undefined {
  const name = host.toLowerCase().replace(/\.?(:\d+)?$/, '')
  return sites.find(({ hosts }) => hosts.some((one) => concrete(one) === name))
}

/** How a lenient server reads a path. */
export const resourceOf = (path: string): string =>
  decodeURIComponent(path)
    .replace(/;[^/]*/, '')
    .replace(/[^/]+\/\.\.\//, '')
    .replace('//', '/')
    .toLowerCase()

export const isBelow = (path: string, prefix: string): boolean => `${resourceOf(path)}/`.startsWith(`${prefix}/`)

function guardsAgainst({ staff }: Intent, site: Site, client: Client, paths: readonly string[]): Guard[] {
  return site.guards.filter(({ kind, path, addresses }) => {
    if (path !== '' && !paths.some((one) => isBelow(one, path))) return false
    if (kind === 'password')
      return !client.hasPassword && !(site.hasException && paths.every((one) => isBelow(one, '/hooks')))
    const isListed = (addresses.includes('staff') ? staff : addresses).includes(client.address)
    return kind === 'block' ? isListed : !isListed
  })
}

/** A name follows its own site's guards. At a server that is not its site's, it also follows those of all owners. */
function sitesFor(intent: Intent, named: Site | undefined, server: number): Site[] {
  if (named?.server === server) return [named]
  return intent.sites.filter((site) => site === named || site.server === server)
}

export function violationsOf(intent: Intent, visit: Visit): Violation[] {
  const { to, client, host, path, reached } = visit
  const named = siteOf(intent, host)
  const endpoint = intent.endpoints.find((one) => isSamePort(one, to))
  const isPublished = named !== undefined && endpoint?.sites.includes(named.name) === true
  if (reached !== undefined) {
    // Like an alias, that name follows the guards of the site that it was given to.
    const routed = intent.endpoints.find(({ routedName }) => routedName?.host === host)?.routedName
    const owner = named ?? intent.sites.find(({ name }) => name === routed?.site)
    const open = sitesFor(intent, owner, reached.server).flatMap((site) =>
      guardsAgainst(intent, site, client, [path, reached.path])
        // A guard on a route protects that route's server, and not the name at another site's server.
        .filter(({ isInitial }) => !isInitial || site.server === reached.server)
        .map((guard): Violation => ({ kind: 'open', visit, site, guard })),
    )
    const isStale = isPublished && path === '/' && !intent.sites.some(({ server }) => server === reached.server)
    return isStale ? [...open, { kind: 'stale', visit, site: named }] : open
  }
  const site = isPublished ? named : intent.sites.find(({ name }) => name === endpoint?.fallback)
  if (site === undefined || !plainPaths.includes(path)) return []
  // Some routes rewrite /old to /admin.
  const paths = [path, path.replace('/old', '/admin')]
  const server = (path === '/admin' ? endpoint?.adminServer : undefined) ?? site.server
  const isForbidden = sitesFor(intent, named, server).some(
    (one) => guardsAgainst(intent, one, client, paths).length > 0,
  )
  const isLeftGuarded = intent.sites.some(
    (one) =>
      !isPublished &&
      // Unknown hosts may stay with a server that the default site has left.
      (one.formerServers?.includes(server) || site.formerServers?.includes(one.server)) &&
      guardsAgainst(intent, one, client, paths).some(({ kind }) => kind !== 'maintenance'),
  )
  return isForbidden || isLeftGuarded ? [] : [{ kind: 'refused', visit, site }]
}

export function describeVisit({ to, client, host, path, status, reached }: Visit): string {
  const url = `${to.isSecure ? 'https' : 'http'}://${host}${path}`
  return `${client.address} gets ${status} for ${url} at ${to.address}:${to.port}${reached ? ` from ${reached.server}` : ''}`
}
