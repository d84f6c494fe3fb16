/** The first configuration of a sequence: written by hand, imported or published. Some have guards on routes. */
import { existsSync } from 'node:fs'
import type * as Importer from '../../../node/import/import.ts'
import { office, partner, type Endpoint, type Guard, type Intent, type Site } from './model.ts'
import type { Stage } from './stage.ts'
import { user } from './visitors.ts'

export type Pick = <Item>(items: readonly Item[]) => Item
export type Start = (stage: Stage, sites: Site[], pick: Pick) => Promise<Endpoint[]>

const staff = [office.address, partner.address]
const common = {
  haechi: 1,
  authProviders: { basic: [{ name: 'staff', users: [user] }] },
  accessLists: [{ name: 'staff', prefixes: staff }],
}
const hostsByName = { www: ['www.corp.test'], shop: ['shop.corp.test', 'store.corp.test'], apps: ['*.apps.test'] }

/** Gives about a quarter of the sites this guard, and returns `setting` for them. */
function maybe<Setting>(pick: Pick, site: Site, guard: Guard, setting: Setting): Setting[] {
  if (pick([true, true, true, false])) return []
  site.guards.push({ ...guard, isInitial: true })
  return [setting]
}

const noGit: Guard = { kind: 'refuse', path: '/.git', addresses: [] }
const officeAdmin: Guard = { kind: 'allow', path: '/admin', addresses: [office.address] }

function endpointsOf({ ports }: Stage, sites: Site[], redirects: boolean, fallback?: string): Endpoint[] {
  const served = () => ({ sites: sites.map(({ name }) => name), fallback })
  return [
    { ...ports[0]!, ...(redirects ? { sites: [] } : served()) },
    { ...ports[1]!, ...served() },
  ]
}

const handWritten: Start = async (stage, sites, pick) => {
  const routes = sites.flatMap((site) => {
    const { name, hosts } = site
    const git = { name: `${name}-git`, hosts, paths: ['/.git'], respond: { status: 403 } }
    const route = { name, hosts, pool: name }
    const admin = { ...route, name: `${name}-admin`, paths: ['/admin'], access: { allowSources: [office.address] } }
    const [auth] = maybe(pick, site, { kind: 'password', path: '', addresses: [] }, { auth: { provider: 'staff' } })
    return [
      ...maybe(pick, site, noGit, git),
      ...maybe(pick, site, officeAdmin, { ...admin, ...auth }),
      { ...route, ...auth },
    ]
  })
  const pool = pick(['www', 'shop', undefined])
  const pools = sites.map(({ name, server }) => ({
    name,
    members: [{ name: 'a', address: '127.0.0.1', port: server }],
  }))
  const http = { name: 'http', address: '127.0.0.1', port: stage.ports[0]!.port, pool, routes }
  const https = {
    ...http,
    name: 'https',
    port: stage.ports[1]!.port,
    protocol: 'https',
    tls: { certificates: ['all'] },
  }
  await stage.change('PUT', '/config', { ...common, pools, listeners: [http, https] })
  return endpointsOf(stage, sites, false, pool)
}

/** Uses the importer of the stage's release, which writes only the fields that its node knows. */
async function applyImport(stage: Stage, text: string, format: 'haproxy' | 'nginx'): Promise<void> {
  const files = ['import', 'changes/import'].map((folder) => `${stage.checkout.directory}/node/${folder}/import.ts`)
  const { convert }: typeof Importer = await import(files.find(existsSync)!)
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return stage.change('PUT', '/config', { ...(result.document as object), ...common })
}

function applyNginx(stage: Stage, servers: readonly string[]): Promise<void> {
  const text = `http { ssl_certificate /etc/ssl/all.pem; ssl_certificate_key /etc/ssl/all.key; ${servers.join('\n')} }`
  return applyImport(stage, text, 'nginx')
}

const aclOf = ({ name, hosts }: Site): string =>
  `acl ${name} ${name === 'apps' ? 'hdr_end(host) -i .apps.test' : `hdr(host) -i ${hosts.join(' ')}`}`

const haproxy: Start = async (stage, sites, pick) => {
  const redirects = pick([true, false])
  const plain = `bind 127.0.0.1:${stage.ports[0]!.port}`
  const rules = sites.flatMap((site) => [
    aclOf(site),
    ...maybe(pick, site, noGit, `http-request deny if ${site.name} { path_beg /.git }`),
  ])
  const text = `defaults
    mode http
    ${redirects ? `frontend plain\n${plain}\nredirect scheme https\nfrontend main` : `frontend main\n${plain}`}
    bind 127.0.0.1:${stage.ports[1]!.port} ssl crt /etc/ssl/all.pem
    ${rules.join('\n')}
    use_backend www if www ${pick(['', '{ path_beg /api }'])}
    use_backend shop if shop
    use_backend apps if apps
    default_backend www
    ${sites.map(({ name, server }) => `backend ${name}\nserver a 127.0.0.1:${server}`).join('\n')}\n`
  await applyImport(stage, text, 'haproxy')
  return endpointsOf(stage, sites, redirects, 'www')
}

const nginx: Start = async (stage, sites, pick) => {
  const redirects = pick([true, false])
  const servers = sites.map((site) => {
    const names = `server_name ${site.hosts.join(' ')};`
    const pass = `proxy_pass http://${site.name};`
    return `upstream ${site.name} { server 127.0.0.1:${site.server}; }
      server { listen 127.0.0.1:${stage.ports[0]!.port};
      ${redirects ? `${names} return 301 https://$host$request_uri; }\nserver {` : ''}
      listen 127.0.0.1:${stage.ports[1]!.port} ssl; ${names}
      location / { ${pass} }
      ${pick(['', `location ~ \\.php$ { ${pass} }`])}
      ${maybe(pick, site, { ...officeAdmin, path: '/api' }, `location /api/ { allow ${office.address}; deny all; ${pass} }`).join('')}
      ${maybe(pick, site, noGit, 'location /.git { deny all; }').join('')}
    }`
  })
  await applyNginx(stage, servers)
  return endpointsOf(stage, sites, redirects, 'www')
}

const published: Start = async (stage, sites) => {
  await stage.change('PUT', '/config', common)
  const place = { address: '127.0.0.1', httpPort: stage.ports[0]!.port, httpsPort: stage.ports[1]!.port }
  for (const { hosts, server } of sites)
    await stage.change('POST', '/sites', { hosts, servers: [`127.0.0.1:${server}`], certificate: 'all', ...place })
  return endpointsOf(stage, sites, true)
}

export const starts: readonly Start[] = [handWritten, haproxy, nginx, published]

/** The refusals follow a rewrite, so their order matters. */
const haproxyWithRules: Start = async (stage, sites, pick) => {
  const isInFrontend = pick([true, false])
  const rulesOf = (site: Site, acl: string): string[] => {
    site.guards.push({ ...noGit, isInitial: true })
    return [
      `http-request replace-path ^/legacy(/.*) \\1 if ${acl} { path_beg /legacy/ }`,
      `http-request deny if ${acl} { path_beg -i /.git }`,
    ]
  }
  const lines = [
    'defaults\nmode http\nfrontend main',
    `bind 127.0.0.1:${stage.ports[0]!.port}\nbind 127.0.0.1:${stage.ports[1]!.port} ssl crt /etc/ssl/all.pem`,
    ...sites.map(aclOf),
    ...(isInFrontend ? sites.flatMap((site) => rulesOf(site, site.name)) : []),
    ...sites.map(({ name }) => `use_backend ${name} if ${name}`),
    'default_backend www',
    ...sites.flatMap((site) => [
      `backend ${site.name}\nserver a 127.0.0.1:${site.server}`,
      ...(isInFrontend ? [] : rulesOf(site, '')),
    ]),
  ]
  await applyImport(stage, `${lines.join('\n')}\n`, 'haproxy')
  return endpointsOf(stage, sites, false, 'www')
}

const nginxWithRules: Start = async (stage, sites, pick) => {
  const servers = sites.map((site) => {
    site.guards.push({ ...noGit, isInitial: true })
    const rules = 'rewrite ^/legacy(/.*) $1; if ($uri ~* ^/\\.git) { return 403; }'
    return `upstream ${site.name} { server 127.0.0.1:${site.server}; }
      server { listen 127.0.0.1:${stage.ports[0]!.port}; listen 127.0.0.1:${stage.ports[1]!.port} ssl;
      server_name ${site.hosts.join(' ')};
      ${pick([`${rules} location / {`, `location / { ${rules}`])} proxy_pass http://${site.name}; } }`
  })
  await applyNginx(stage, servers)
  return endpointsOf(stage, sites, false, 'www')
}

export const startsWithRules: readonly Start[] = [haproxyWithRules, nginxWithRules]

/** Replaces the node's configuration. In some, two sites have the same server. */
export async function begin(stage: Stage, start: Start, pick: Pick): Promise<Intent> {
  const servers = [0, pick([0, 1, 1, 1, 1]), 2].map((at) => stage.servers[at]!)
  const sites = Object.entries(hostsByName).map(([name, hosts], at): Site => ({
    name,
    hosts: [...hosts],
    server: servers[at]!,
    guards: [],
  }))
  stage.visitors.close()
  return { sites, endpoints: await start(stage, sites, pick), staff }
}
