/** Random configurations whose sites share an HTTP and an HTTPS port. */
import type { ConfigurationDocument } from '../../../node/config/schema/document.ts'
import { validateInput } from '../../../node/config/typed.ts'
import { convert } from '../../../node/import/import.ts'
import { folders, officeAddress, type Draw, type PoolMembers } from './draw.ts'
import { requestRule } from './haproxy.ts'
import { nginx } from './nginx.ts'
import { expandedOf } from '../../../node/config/testing/revisions.ts'

export interface Ground {
  readonly httpPort: number
  readonly httpsPort: number
  /** At least one for each site. */
  readonly members: readonly PoolMembers[]
}

const sites = [
  ['a.test', 'www.a.test'],
  ['b.test'],
  ['c.test'],
  ['x.w.test'],
  ['*.y.w.test'],
  ['*.w.test'],
  ['old.test'],
]

/** The names in each certificate. Several have the same host, so that their order and assignments matter. */
export const certificates: Readonly<Record<string, readonly string[]>> = {
  all: sites.flat(),
  a: ['a.test', 'www.a.test'],
  bc: ['b.test', 'c.test', 'a.test'],
  wild: ['*.w.test', '*.y.w.test'],
}

export const probedHosts: readonly string[] = [...sites.flat().map((name) => name.replace('*', 'any')), 'other.test']

/** Now and then a wildcard comes first, and hides the narrower sites. */
function drawnSites(draw: Draw): string[][] {
  const others = draw.subset(0.6, sites.slice(1))
  return [sites[0]!, ...(draw.subset(0.15, [true]).length > 0 ? others.toReversed() : others)]
}

const certificateFor = (draw: Draw, [host]: readonly string[]): string =>
  draw.oneOf(Object.keys(certificates).filter((name) => certificates[name]!.includes(host!)))

function nginxFile(draw: Draw, { httpPort, httpsPort, members }: Ground): string {
  const [plain, secure] = [`127.0.0.1:${httpPort}`, `127.0.0.1:${httpsPort} ssl`]
  const servers = drawnSites(draw).flatMap((hosts, at) => {
    const host = hosts.join(' ')
    const tls = `${secure}; ssl_certificate /etc/ssl/${certificateFor(draw, hosts)}.pem`
    if (host === 'old.test')
      return `server { listen ${plain}; listen ${tls}; server_name ${host}; return 301 https://a.test$request_uri; }`
    const bind = draw.oneOf([plain, tls, tls, `${plain}; listen ${tls}`])
    const upgrade = `server { listen ${plain}; server_name ${host}; return 301 https://$host$request_uri; }`
    const pools = { red: members[at]!, blue: members[0]! }
    return [
      ...nginx.site(draw, { name: `site${at}`, bind, host, pools }),
      ...draw.subset(bind === tls ? 0.7 : 0, [upgrade]),
    ]
  })
  const others = [
    `server { listen ${plain} default_server; return 404; }`,
    `server { listen ${plain}; server_name ~^o.*er\\.; return 410; }`,
  ]
  return nginx.file([...servers, ...draw.subset(0.3, others)].join('\n'))
}

function haproxyFile(draw: Draw, { httpPort, httpsPort, members }: Ground): string {
  const backend = (): string => `use_backend pool${draw.oneOf([...members.keys()])}`
  const onPath = (): string => `{ path_beg ${draw.oneOf(folders)} }`
  const routing = drawnSites(draw).flatMap(([first, ...others], at) => {
    const host = first!.startsWith('*')
      ? `{ hdr_end(host) -i ${first!.slice(1)} }`
      : `{ hdr(host) -i ${[first, ...others].join(' ')} }`
    return [
      ...draw.subset(0.1, [`${backend()} if ${onPath()}`]),
      ...draw.upTo(2, () => `${backend()} if ${host} ${onPath()}`),
      ...draw.subset(0.85, [`use_backend pool${at} if ${host}`]),
    ]
  })
  const plain = `bind 127.0.0.1:${httpPort}`
  return [
    'defaults\nmode http',
    draw.oneOf([`frontend main\n${plain}`, `frontend plain\n${plain}\nredirect scheme https\nfrontend main`]),
    `bind 127.0.0.1:${httpsPort} ssl ${draw.oneOf(['crt /etc/ssl/all.pem', 'crt /etc/ssl/bc.pem crt /etc/ssl/all.pem'])}`,
    ...draw.upTo(2, () => requestRule(draw)),
    ...draw.subset(0.3, [`http-request deny if { hdr(host) -i b.test } ${onPath()} !{ src ${officeAddress} }`]),
    ...routing,
    ...draw.subset(0.7, ['default_backend pool0']),
    ...members.map(({ steady }, at) => `backend pool${at}\nserver a ${steady}`),
  ].join('\n')
}

function bigipFile(draw: Draw, { httpPort, httpsPort, members }: Ground): string {
  const pool = (): string => `pool /Common/pool${draw.oneOf([...members.keys()])}`
  const cases = drawnSites(draw).map((hosts) => {
    const guarded = draw.oneOf([pool(), 'HTTP::respond 403', 'HTTP::redirect https://a.test/'])
    const byPath = `if { [HTTP::path] starts_with "${draw.oneOf(folders)}" } { ${guarded} } else { ${pool()} }`
    return `${hosts.map((host) => `"${host}"`).join(' - ')} { ${draw.oneOf([pool(), byPath])} }`
  })
  const virtual = (name: string, port: number, profiles: string): string =>
    `ltm virtual /Common/${name} {\ndestination /Common/127.0.0.1:${port}\nip-protocol tcp\n${draw.oneOf(['', pool()])}
      profiles { /Common/http { } ${profiles} }\nrules { /Common/hosts }\nsource-address-translation { type automap }\n}`
  return [
    ...members.map(
      ({ steady }, at) => `ltm pool /Common/pool${at} { members { /Common/${steady} { address 127.0.0.1 } } }`,
    ),
    'ltm profile client-ssl /Common/tls { cert-key-chain { all { cert /Common/all.crt key /Common/all.key } } }',
    `ltm rule /Common/hosts {\nwhen HTTP_REQUEST {\nswitch -glob [string tolower [getfield [HTTP::host] : 1]] {\n${cases.join('\n')}\n}\n}\n}`,
    ...draw.subset(0.7, [virtual('plain', httpPort, '')]),
    virtual('secure', httpsPort, '/Common/tls { context clientside }'),
  ].join('\n')
}

/** Undefined: the draw is not valid. */
function handMade(draw: Draw, { httpPort, httpsPort, members }: Ground): ConfigurationDocument | undefined {
  const drawn = drawnSites(draw)
  const some = (share: number, fields: readonly object[]): object => Object.assign({}, ...draw.subset(share, fields))
  const anyPool = (): string => `pool${draw.oneOf([...members.keys()])}`
  const forwarding = (pool: string): object => ({
    ...draw.oneOf([
      { pool },
      { pool },
      { pool },
      {
        pools: [
          { pool, weight: 100 },
          { pool: 'spare', weight: 0 },
        ],
      },
    ]),
    ...some(0.15, [
      { rewriteRedirects: true },
      { timeouts: { response: '20s' } },
      { headers: { setRequest: [{ name: 'X-Seen', value: pool }] } },
    ]),
  })
  const narrow = (): object => {
    const path = draw.oneOf(folders)
    const byPrefix = { paths: [draw.oneOf([path, `${path}/`])] }
    const others = [{ pathsExact: [path] }, { pathRegex: '\\.js$' }, { methods: ['PUT'] }].map((match) => ({ match }))
    const where = draw.oneOf([byPrefix, byPrefix, byPrefix, { ...byPrefix, match: { ignoreCase: true } }, ...others])
    const action = draw.oneOf([
      forwarding(anyPool()),
      forwarding(anyPool()),
      { ...forwarding(anyPool()), ...(where === byPrefix && { rewrite: { prefix: draw.oneOf(['/', '/private']) } }) },
      { ...forwarding(anyPool()), access: { allowSources: [officeAddress] } },
      { respond: { status: 403 } },
      { redirect: { status: 302, path: '/moved' } },
    ])
    return { ...where, ...action, ...some(0.05, [{ enabled: false }]) }
  }
  const blocks = drawn.map((hosts, at) => {
    const redirect = { status: 301, scheme: 'https', host: 'a.test', port: httpsPort }
    const main = hosts[0] === 'old.test' ? { redirect } : forwarding(`pool${at}`)
    return [...draw.upTo(hosts[0] === 'old.test' ? 0 : 3, narrow), ...draw.subset(0.85, [main])].map((route) => ({
      hosts,
      ...route,
    }))
  })
  const fallback = draw.subset(0.3, [draw.oneOf(blocks)])[0]
  const isListed = draw.oneOf([true, false])
  const routes: object[] = [
    ...blocks.filter((block) => !isListed || block !== fallback).flat(),
    ...(fallback ?? []).map((route: { hosts: string[]; match?: object }) =>
      isListed ? { ...route, match: { ...route.match, hostRegex: '.*' } } : { ...route, hosts: [] },
    ),
  ]
  const shared = (): object => ({
    hosts: draw.oneOf([[], [], [...draw.oneOf(drawn), ...draw.oneOf(sites)], ['www.a.test']]),
    ...narrow(),
  })
  for (const route of draw.upTo(3, shared)) routes.splice(draw.oneOf([...routes.keys(), routes.length]), 0, route)
  const upgrade = { redirect: { status: draw.oneOf([308, 301]), scheme: 'https', port: httpsPort } }
  const named = (list: readonly object[]): object[] => list.map((route, at) => ({ name: `r${at}`, ...route }))
  const names = draw.oneOf([['all'], ['all', 'a', 'wild'], ['bc', 'a', 'wild'], ['wild', 'a', 'bc', 'all']])
  const tls = {
    certificates: names,
    ...some(names.includes('a') ? 0.3 : 0, [{ certificateByHost: [{ host: 'a.test', certificate: 'a' }] }]),
  }
  const secure = {
    name: 'https',
    address: '127.0.0.1',
    port: httpsPort,
    protocol: 'https',
    tls,
    routes: named(routes),
    ...some(0.4, [{ pool: anyPool() }]),
  }
  const plain = draw.oneOf([
    { routes: named(routes), ...some(0.4, [{ pool: anyPool() }]) },
    {
      routes: named([
        ...draw.upTo(1, shared),
        ...blocks.flatMap((block, at) => draw.oneOf<object[]>([block, [{ hosts: drawn[at], ...upgrade }]])),
      ]),
    },
    {
      routes: named(
        drawn.map((hosts) => ({ hosts, ...(hosts[0] === 'old.test' ? blocks[drawn.indexOf(hosts)]![0] : upgrade) })),
      ),
    },
    { routes: named([upgrade]) },
    { redirectToHttps: httpsPort },
  ])
  const second = {
    ...secure,
    name: 'second',
    address: '127.0.0.2',
    routes: named(draw.subset(0.8, routes)),
    ...some(0.5, [{ tls: { certificates: ['all'] } }]),
  }
  const policies = draw
    .subset(0.3, drawn)
    .map((hosts, at) => ({
      name: `policy${at}`,
      hosts,
      ...draw.oneOf([{ paths: [{ path: '/private', deny: true }] }, { access: { allowSources: [officeAddress] } }]),
      ...some(0.2, [{ listeners: ['https'] }]),
    }))
  const pools = [...members, members[0]!].map(({ steady }, at) =>
    poolOf(at < members.length ? `pool${at}` : 'spare', steady),
  )
  const listeners = [
    secure,
    { name: 'http', address: '127.0.0.1', port: httpPort, ...plain },
    ...draw.subset(0.25, [second]),
  ]
  const result = validateInput({ pools, listeners, ...(policies.length > 0 && { sites: policies }) })
  return result.ok ? result.document : undefined
}

/** With the settings of a site's own pool, so that the converter can move it into the entry. */
function poolOf(name: string, server: string): object {
  const result = validateInput({
    sites: [{ name, hosts: ['a.test'], servers: [server], healthCheck: { type: 'none' } }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return expandedOf(result.document).pools[0]!
}

export interface Drawn {
  /** The imported file, if there is one. */
  readonly text: string
  readonly routed: ConfigurationDocument
  /** What the import offers. */
  readonly offered?: ConfigurationDocument
}

const importOf =
  (format: 'nginx' | 'haproxy' | 'f5', write: typeof nginxFile) =>
  (draw: Draw, ground: Ground): Drawn => {
    const text = write(draw, ground)
    const [routed, offered] = [undefined, {}].map((entries) => {
      const made = convert(text, format, undefined, { entries })
      if (typeof made === 'string' || made.problems.length > 0) throw new Error(`${text}\n${JSON.stringify(made)}`)
      return made.document as ConfigurationDocument
    })
    return { text, routed: routed!, offered: offered! }
  }

export const sources: Readonly<Record<string, (draw: Draw, ground: Ground) => Drawn>> = {
  nginx: importOf('nginx', nginxFile),
  HAProxy: importOf('haproxy', haproxyFile),
  'BIG-IP': importOf('f5', bigipFile),
  'hand-made': (draw, ground) => {
    for (let attempt = 0; attempt < 100; attempt++) {
      const routed = handMade(draw, ground)
      if (routed !== undefined) return { text: '', routed }
    }
    throw new Error('no drawn routing is valid')
  },
}
