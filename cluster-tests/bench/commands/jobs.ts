/** Every command and every GET route, from the product's own lists, with arguments for `hosterDocument`. */
import { allCommands, has } from '../../../node/cli/testing/samples.ts'
import { hostName, memberAddress } from '../../load/large-site/site.ts'

const [shop, plain, crowded] = [hostName(2), hostName(3), hostName(4)]
const server = memberAddress(2, 0)
const member = `site-2/${server}`

/** The arguments of the commands that need some. These run in this order, before the others. */
const argumentsOf: Readonly<Record<string, string>> = {
  'access-list put': 'office office.txt',
  'config export': 'export.yaml',
  'config check': 'export.yaml',
  'config apply': '-f changed.yaml',
  'config diff': '',
  'config undo': '',
  'config rollback': '3',
  'config managers assign': 'pipeline pools/spare',
  'config managers release': 'pools/spare',
  'schedule add': '-f changed.yaml --at 02:00',
  'site show': shop,
  'site exposure': crowded,
  'site publish': 'new.test --to 127.2.0.5:9001 --no-tls --no-test --http-port 8080',
  'site edit': `${plain} --add-host other.test`,
  'site rule': `${shop} /api --pool spare`,
  'site sticky': `${shop} on`,
  'site error-page': `${shop} page.html`,
  'site https': `${hostName(7)} off`,
  'site address': `${hostName(22)} --address 127.0.0.3`,
  'site redirect': `${shop}/old /new`,
  'site access': `${crowded} /private --allow 192.0.2.0/24`,
  'site maintenance': `${hostName(6)} on`,
  'site canary': `${hostName(10)} spare 10 --no-guard --force`,
  'site health': `${hostName(14)} /healthz`,
  'site test': shop,
  'site remove': hostName(18),
  'template render': 'redis --to 127.2.0.6:6379 --address 127.0.0.100',
  'template apply': 'redis --to 127.2.0.6:6379',
  'server show': server,
  'server drain': server,
  'server disable': server,
  'server enable': server,
  'member add': 'site-2/extra 127.2.0.7:9001',
  'member weight': `${member} 5`,
  'member drain': member,
  'member disable': member,
  'member enable': member,
  'member remove': 'site-2/extra',
  'member setup': 'plain',
  'listener disable': 'plain',
  'listener enable': 'plain',
  'sessions purge': '--all',
  'cache purge': '--all',
  'map load': 'names map.txt',
  'map show': 'names',
  'map lookup': 'names a',
  'map set': 'names b 2',
  'map remove': 'names a',
  'map delete': 'names',
  'files put': 'rules rules.conf',
  'files remove': 'rules',
  'certificate show': 'certificate-1',
  'certificate put': 'extra extra.pem',
  'certificate remove': 'extra',
  'certificate request create': 'next next.test',
  'certificate request show': 'next',
  'certificate request remove': 'next',
  'bans add': '192.0.2.9',
  'bans lift': '192.0.2.9',
  'access-list remove': 'unused',
  'requests log': 'plain',
  'route-test': `https://${shop}:8443/admin`,
  forecast: 'site-2',
  'waf review': shop,
  'support-bundle': '.',
  'vip add': '127.0.0.101 --name second',
  backup: 'saved.backup --passphrase-file phrase.txt',
}

/** Commands that cannot be timed here, by the beginning of their names. */
const notRun: Readonly<Record<string, readonly string[]>> = {
  'they run until they are stopped': ['start', 'run', 'witness', 'top', 'requests live', 'compare'],
  'they act on the machine': ['init', 'system', 'network', 'update', 'recover', 'terraform install'],
  'they change the cluster, or need several nodes': [
    'node token',
    'node secret',
    'node join',
    'node drain',
    'node return',
    'node set-address',
    'node remove',

    'vip hand-over',
    'drill run',
    'quorum serve-alone',
    'quorum override',
    'authority renew',
    'restore',
    'activate',
  ],
  'they read no site': [
    'login',
    'logout',
    'user',
    'token',
    'grant',
    'directory',
    'import',
    'script',
    'sign-url',
    'geo',
    'drill verify',
    'alarms acknowledge',
    'alarms silence',
    'alarms unsilence',
    'alarms test',
    'outbound-proxy',
    'schedule cancel',
  ],
  'they need an outside service or an object that the layout lacks': [
    'waf exclude',
    'expiry note',
    'expiry forget',
    'member registrations',

    'member register',
    'member deregister',
    'active-member switch',
    'files rollback',
    'config dismiss',
    'acme renew',
    'gslb resolve',
    'gslb drain',
    'gslb resume',
    'certificate rollback',
    'certificate request complete',
    'certificate sync',
    'monitor run',
    'backups run',
    'kubernetes check',
    'kubernetes connect',
    'xds bootstrap',
  ],
}

/** Throws if a command needs arguments that it has not been given here. */
export function commandLines(): string[] {
  const skipped = Object.values(notRun).flat()
  const others = [...allCommands].filter(
    ([name, { commands }]) =>
      commands.length === 0 && !(name in argumentsOf) && !skipped.some((one) => `${name} `.startsWith(`${one} `)),
  )
  const lacking = others.filter(([, command]) => command.registeredArguments.some(({ required }) => required))
  if (lacking.length > 0) throw new Error(`the benchmark has no arguments for ${lacking.map(([name]) => name).join()}`)
  return [...Object.keys(argumentsOf), ...others.map(([name]) => name)].map((name) => {
    const consent = ['--yes', '--accept-effect=all'].filter((flag) => has(allCommands.get(name)!, flag.split('=')[0]!))
    return [name, argumentsOf[name], ...consent].filter(Boolean).join(' ')
  })
}

/** Values for the parameters of paths: by the whole path, or by the parameter. */
const parameters: Readonly<Record<string, string>> = {
  '/pools/{name}': 'site-2',
  '/site-policies/{name}': 'site-2',
  '/listeners/{name}': 'plain',
  '/vips/{name}': 'main',
  '/access-lists/{name}': 'office',
  '/access-lists/{name}/use': 'office',
  '/certificates/{name}': 'certificate-1',
  '{pool}': 'site-2',
  '{host}': shop,
  '{address}': server,
  '{revision}': '3',
}
/** Streams, and the routes that act on the machine. */
const untimedRoutes = /\/(live|events)$|^\/api\/v1\/(system|network|updates)/

interface OpenApi {
  readonly paths: Readonly<Record<string, { readonly get?: object }>>
}

export function routePaths({ paths }: OpenApi): string[] {
  return Object.keys(paths)
    .filter((path) => paths[path]!.get !== undefined && path.startsWith('/api/v1/') && !untimedRoutes.test(path))
    .map((path) => path.slice('/api/v1'.length))
    .map((path) => path.replaceAll(/\{\w+\}/g, (name) => parameters[path] ?? parameters[name] ?? '1'))
}
