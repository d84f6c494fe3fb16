/** Random HAProxy, nginx and published configurations for tests, with the sites that their authors meant. */
import { atOnce } from '../../../base/slices/steps.ts'
import { convert } from '../../../import/import.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { without } from '../../../config/values/fields.ts'
import { valid } from './drafts.ts'
import type { CertificateStore } from '../edit/certificate-choice.ts'
import { publish } from '../publish/publish.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

export interface Setting {
  readonly httpPort: number
  readonly httpsPort: number
  readonly store: CertificateStore
  pick<Item>(items: readonly Item[]): Item
  /** The port of a server that the configuration does not use yet. */
  newServer(): number
}

export const initialSites = [
  ['www.corp.test'],
  ['shop.corp.test', 'store.corp.test'],
  ['crm.corp.test'],
  ['wiki.corp.test'],
  ['*.apps.test'],
  ['one.apps.test'],
]

function imported(text: string, format: 'haproxy' | 'nginx'): ConfigurationDocument {
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return result.document as ConfigurationDocument
}

function haproxy({ httpPort, httpsPort, pick, newServer }: Setting): ConfigurationDocument {
  const maybe = (line: string): string => pick([line, ''])
  const api = 'use_backend api if { path_beg /api }'
  const [early, late] = pick([
    [api, ''],
    ['', api],
    ['', ''],
  ])
  const plain = `bind 127.0.0.1:${httpPort}`
  const backends = ['www', 'api', 'blog', 'shop', 'office', 'php', 'apps', 'one']
  const text = `defaults
    mode http
    ${pick([`frontend main\n${plain}`, `frontend plain\n${plain}\nredirect scheme https\nfrontend main`])}
    bind 127.0.0.1:${httpsPort} ssl crt /etc/ssl/old.pem
    acl office hdr(host) -i crm.corp.test wiki.corp.test
    ${maybe('http-request deny if { path_beg /admin }')}
    ${early}
    ${maybe('use_backend php if { path_end .php }')}
    use_backend blog if { hdr(host) -i www.corp.test } { path_beg /blog }
    use_backend blog if { hdr(host) -i wiki.corp.test } { path_beg /docs/ }
    ${maybe('use_backend api if office { path_beg /blog }')}
    use_backend office if office
    use_backend ${pick(['shop', 'www'])} if { hdr(host) -i shop.corp.test store.corp.test }
    use_backend one if { hdr(host) -i one.apps.test } ${maybe('{ path_beg /docs }')}
    ${late}
    use_backend apps if { hdr_end(host) -i .apps.test }
    default_backend www
    ${backends.map((name) => `backend ${name}\nserver a 127.0.0.1:${newServer()}`).join('\n')}\n`
  return imported(text, 'haproxy')
}

function nginx({ httpPort, httpsPort, pick, newServer }: Setting): ConfigurationDocument {
  const maybe = (line: string): string => pick([line, '', ''])
  const pass = (path = ''): string => `{ proxy_pass http://${pick(['common', `127.0.0.1:${newServer()}`])}${path}; }`
  const plain = `listen 127.0.0.1:${httpPort};`
  const servers = initialSites.map((hosts) => {
    const names = `server_name ${hosts.join(' ')};`
    return `server { ${plain} ${pick(['', `${names} return 301 https://$host$request_uri; }\nserver {`])}
      listen 127.0.0.1:${httpsPort} ssl; ${names}
      location / ${pass()}
      ${pick(['', `location /api/ ${pass(pick(['', '/', '/v1/']))}`])}
      ${maybe(`location /blog ${pass()}`)}
      ${maybe(`location ~ \\.php$ ${pass()}`)}
      ${maybe('location /admin { deny all; }')}
    }`
  })
  const text = `http { ssl_certificate /etc/ssl/old.pem; ssl_certificate_key /etc/ssl/old.key;
    upstream common { server 127.0.0.1:${newServer()}; }
    ${servers.join('\n')} }`
  return imported(text, 'nginx')
}

/** What 0.4.0 makes of nginx: prefixes are patterns, and the first server's routes have no hosts. */
function earlierNginx({ httpPort, httpsPort, pick, newServer }: Setting): ConfigurationDocument {
  const pools: object[] = []
  const newPool = (): string => {
    const port = newServer()
    pools.push({ name: `pool-${port}`, members: [{ name: 'a', address: '127.0.0.1', port }] })
    return `pool-${port}`
  }
  const routes = initialSites.toReversed().flatMap((names) => {
    const title = names[0]!.replace('*.', '').replaceAll('.', '-')
    const hosts = names === initialSites[0] ? [] : names
    const common = { hosts, maxRequestBodyBytes: 2 ** 20 }
    const rewrite = pick([{}, { rewrite: { regex: '^/api/', replacement: '/', decodeSlashes: true } }])
    return [
      { name: `${title}-api-slash`, hosts, match: { pathsExact: ['/api'] }, redirect: { status: 301, path: '/api/' } },
      { name: `${title}-api`, ...common, match: { pathRegex: '^/api/' }, pool: newPool(), ...rewrite },
      { name: `${title}-root`, ...common, pool: newPool() },
    ]
  })
  const plain = { name: 'http', address: '127.0.0.1', port: httpPort, routes }
  const secure = { ...plain, name: 'https', port: httpsPort, protocol: 'https', tls: { certificates: ['old'] } }
  return valid({ pools, listeners: [plain, secure] })
}

function published({ httpPort, httpsPort, store, newServer }: Setting): ConfigurationDocument {
  return initialSites.reduce((document, hosts) => {
    const servers = [`127.0.0.1:${newServer()}`]
    const body = { hosts, servers, certificate: 'old', address: '127.0.0.1', httpPort, httpsPort }
    return valid(atOnce(publish(revisionOf(document), store, body)).site!.input)
  }, valid({}))
}

/** The listeners, routes and pools that 0.7.0 stored for them. */
const publishedBefore = (setting: Setting): ConfigurationDocument =>
  valid(without(expandedOf(published(setting)), 'sites'))

export const sources = [haproxy, nginx, publishedBefore, published, nginx, earlierNginx, haproxy, published]

/** Adds the pool `canary`, and gives the TLS listener its certificates. */
export function completed(
  document: ConfigurationDocument,
  certificates: string[],
  port: number,
): ConfigurationDocument {
  return valid({
    ...document,
    pools: [...document.pools, { name: 'canary', members: [{ name: 'a', address: '127.0.0.1', port }] }],
    ...(document.sites && {
      sites: document.sites.map((site) => (site.certificate ? { ...site, certificate: certificates[0] } : site)),
    }),
    listeners: document.listeners.map((one) => (one.tls ? { ...one, tls: { ...one.tls, certificates } } : one)),
  })
}
