/** The soak's 100 sites, and the configuration that serves them in the reference datacenter. Pure. */
import { datacenterDocument } from '../../lab/datacenter.ts'

export const memberPorts: readonly number[] = [8100, 8101]
export const domain = 'soak.test'
export const jwtSecret = 'only-for-the-soak-and-long-enough-for-hs256'
export const appCookie = 'SESSION'
export const userHeader = 'x-user'
export const sharedListener = 'front-sites'

const persistenceTypes = ['cookie', 'app-cookie', 'header', 'source'] as const

export interface Site {
  readonly name: string
  readonly host: string
  readonly vip: string
  readonly address: string
  readonly certificate: string
  readonly persistence: (typeof persistenceTypes)[number]
  readonly members: readonly { readonly name: string; readonly address: string; readonly port: number }[]
  readonly hasCache: boolean
  readonly hasCompression: boolean
  readonly hasWaf: boolean
  readonly hasAuth: boolean
  readonly hasScript: boolean
}

const base = datacenterDocument()
/** Both families, at both ends of the order in which a node adds its VIPs. */
export const siteVips = [...base.vips.slice(0, 2), ...base.vips.slice(-2)]

const member = (host: string, address: string, port: number): Site['members'][number] => ({
  name: `${host}-${port}`,
  address,
  port,
})
const lanA = [member('backend1', '10.81.0.21', memberPorts[0]!), member('backend2', '10.81.0.22', memberPorts[0]!)]
const lanB = memberPorts.map((port) => member('backend3', '10.82.0.23', port))

/** The periods of the features have no common factor, so that most combinations occur. */
export const sites: readonly Site[] = Array.from({ length: 100 }, (_, index) => {
  const vip = siteVips[Math.floor(index / 25)]!
  return {
    name: `site-${index}`,
    host: `site-${index}.${vip.name}.${domain}`,
    vip: vip.name,
    address: vip.address,
    certificate: `certificate-${Math.floor(index / 5)}`,
    persistence: persistenceTypes[index % 4]!,
    members: index % 9 < 3 ? lanB : lanA,
    hasCache: index % 3 !== 0,
    hasCompression: index % 11 < 6,
    hasWaf: index % 5 < 2,
    hasAuth: index % 7 < 2,
    hasScript: index % 13 < 4,
  }
})

// Short lifetimes let the session table reach its final size early in the run.
const persistenceSettings = {
  cookie: {},
  'app-cookie': { cookieName: appCookie, ttl: '2m' },
  header: { header: userHeader, ttl: '2m' },
  source: { ttl: '2m' },
}

const entryOf = (site: Site): object => ({
  name: site.name,
  hosts: [site.host],
  certificate: site.certificate,
  listen: [site.vip],
  servers: site.members,
  persistence: { type: site.persistence, ...persistenceSettings[site.persistence] },
  rateLimit: { requests: 1000, per: '1s' },
  headers: { setRequest: [{ name: 'X-Site', value: site.name }] },
  ...(site.hasCache && { cache: {} }),
  ...(site.hasCompression && { compression: {} }),
  ...(site.hasWaf && { waf: {} }),
  ...(site.hasAuth && { auth: { provider: 'users' } }),
  ...(site.hasScript && { scripts: ['echo-user'] }),
})

const script = `export function onResponse(response: ProxyResponse, request: ProxyRequest): void {
  response.headers.set('x-script-user', request.headers.get('${userHeader}') ?? '')
}`

/** `acmeDirectory` and the Kubernetes cluster must be signed by the stored authorities `acme` and `kubernetes`. */
export function soakDocument(acmeDirectory: string, kubernetes: { url: string; token: string }): object {
  const byCertificate = Map.groupBy(sites, ({ certificate }) => certificate)
  // The writers keep routes of their own on this listener. The other VIPs get theirs from the sites.
  const shared = { name: sharedListener, vip: 'front', port: 443, protocol: 'https', tls: {} }
  const controller = { addressPool: ['10.77.1.10-10.77.1.19'] }
  return {
    ...base,
    acme: {
      accounts: [{ name: 'main', directory: acmeDirectory, authority: 'acme', agreeToTerms: true }],
      certificates: [...byCertificate].map(([name, served]) => ({
        name,
        hosts: served.map(({ host }) => host),
        challenge: 'tls-alpn-01',
      })),
    },
    authProviders: { jwt: [{ name: 'users', secret: jwtSecret }] },
    scripts: [{ name: 'echo-user', source: script }],
    discovery: { kubernetes: [{ name: 'prod', ...kubernetes, authority: 'kubernetes', controller }] },
    listeners: [...base.listeners, shared],
    sites: sites.map(entryOf),
  }
}
