/** The sites that every system serves, and the haproxy.cfg for them. Pure. */

export type Origin = 'published' | 'imported'
/** `app` and `database` are played by `server-program.ts`; the others are the real programs. */
export type Software = 'app' | 'gunicorn' | 'apache' | 'database'

export interface Site {
  /** Also the name of its pool in an import. */
  readonly name: string
  readonly host: string
  readonly origin: Origin
  readonly software: Software
  /** The port on the VIP. */
  readonly port: number
  /** The port of its servers. */
  readonly serverPort: number
  /** Two tiers: its only member is this port of `innerVip`, which has the servers. */
  readonly innerPort?: number
  /** A database with one server, whose clients always want more connections than this limit allows. */
  readonly limit?: Limit
}

/** A member's `maxConnections`, and a listener's `maxConnectionsPerSource`. */
export const limits = { member: 10, source: 4 } as const
export type Limit = keyof typeof limits

export const vip: string = '10.77.0.100'
export const innerVip: string = '10.77.0.101'
/** The two servers of every site. The first is a database's writer, and the second its backup. */
export const serverHosts: readonly string[] = ['backend1', 'backend2']
export const serverAddresses: readonly string[] = ['10.77.0.21', '10.77.0.22']
/** The operator's sites share one port on the usual servers, and move to two ports of a third host. */
export const operatorPort: number = 9100
export const newServers = { host: 'backend3', address: '10.77.0.23', ports: [9101, 9102] } as const
/** Protections count client addresses, so the clients have many. */
export const clientAddresses: readonly string[] = Array.from({ length: 40 }, (_, i) => `10.77.0.${130 + i}`)

const webSoftware: readonly Software[] = ['app', 'app', 'app', 'gunicorn', 'apache']

/** The real programs are behind HTTPS, because a reload affects HTTP/2 clients differently. */
export const hasTls = ({ software }: Pick<Site, 'software'>): boolean =>
  software === 'gunicorn' || software === 'apache'

function siteOf(origin: Origin, software: Software, number: number): Site {
  const name = `${software}${number + 10}`
  const publishedPort = hasTls({ software }) ? 443 : 80
  const port = origin === 'published' ? publishedPort : 8100 + number
  return { name, host: `${name}.test`, origin, software, port, serverPort: 9000 + number }
}

export const sites: readonly Site[] = [
  ...webSoftware.map((software, i) => siteOf('published', software, i)),
  ...[...webSoftware, 'database' as const].map((software, i) => siteOf('imported', software, 10 + i)),
]

/** Only machine events use these sites. They depend on what a standby does while it keeps connections. */
export const tieredSite: Site = { ...siteOf('imported', 'app', 20), innerPort: 8220 }
export const limitedSites: readonly Site[] = [
  { ...siteOf('imported', 'database', 21), limit: 'member' },
  { ...siteOf('imported', 'database', 22), limit: 'source' },
]

/** An operator's event changes its site for good, so each has its own. */
export function operatorSite(eventNumber: number): Site {
  const name = `shop${eventNumber}x`
  return { name, host: `${name}.test`, origin: 'published', software: 'app', port: 80, serverPort: operatorPort }
}

/** The timeouts are those of Debian's haproxy.cfg. HAProxy has no defaults for them. */
const defaults: string = `defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
`

function poolLines({ software, serverPort, limit }: Site): string {
  const only = `  mode tcp\n  server only ${serverAddresses[0]}:${serverPort}`
  if (limit === 'member') return `${only} maxconn ${limits.member}\n`
  if (limit === 'source')
    return `${only}
  stick-table type ip size 1k expire 1m store conn_cur
  tcp-request connection track-sc0 src
  tcp-request connection reject if { sc0_conn_cur gt ${limits.source} }
`
  const [first, second] = serverAddresses.map((address) => `${address}:${serverPort} check`)
  if (software === 'database') return `  mode tcp\n  server writer ${first}\n  server spare ${second} backup\n`
  return `  balance roundrobin
  option httpchk GET /
  cookie SERVER insert indirect nocache
  server s1 ${first} cookie s1
  server s2 ${second} cookie s2
`
}

function bindLine(port: number, certificateFile: string | undefined): string {
  return `  bind ${vip}:${port}${certificateFile === undefined ? '' : ` ssl crt ${certificateFile} alpn h2,http/1.1`}\n`
}

/** The file that HAProxy runs and Haechi imports. */
export function importedConfiguration(used: readonly Site[], certificateFile: string): string {
  const section = (site: Site): string => {
    const head = `listen ${site.name}\n${bindLine(site.port, hasTls(site) ? certificateFile : undefined)}`
    if (site.innerPort === undefined) return `${head}${poolLines(site)}`
    const inner = `${innerVip}:${site.innerPort}`
    return `${head}  option httpchk GET /
  server inner ${inner} check
listen ${site.name}-inner
  bind ${inner}
${poolLines(site)}`
  }
  return [defaults, ...used.filter(({ origin }) => origin === 'imported').map(section)].join('')
}

/** HAProxy's second file: the equivalent of `site publish` with `site sticky`. */
export function publishedConfiguration(used: readonly Site[], certificateFile: string): string {
  const published = used.filter(({ origin }) => origin === 'published')
  return [
    `${defaults}frontend published\n${bindLine(80, undefined)}${bindLine(443, certificateFile)}`,
    ...published.map(({ name, host }) => `  use_backend ${name} if { hdr(host) -i ${host} }\n`),
    ...published.map((site) => `backend ${site.name}\n${poolLines(site)}`),
  ].join('')
}
