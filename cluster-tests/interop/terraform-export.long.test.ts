/** OpenTofu adopts a real cluster from `haechi config get --format terraform`, without changing it. */
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { DevCluster, freeBasePort } from '../e2e/dev-cluster.ts'
import { testWith } from './programs.ts'

const openTofu = process.env['HAECHI_OPENTOFU'] ?? 'tofu'
const main = join(import.meta.dirname, '../../node/cli/main.ts')
const members = [1, 2].map((n) => ({ name: `m${n}`, address: `127.13.47.1${n}`, port: 9001, weight: n }))
const body = '${var.a} %{ if b } $${c} %%{d} $%{ "quoted" \\\' \\n # /* \t한글\u200b\r\nEND_PEM\n'

const configuration = {
  haechi: 1,
  vips: [{ name: 'main', address: '127.13.47.2', prefixLength: 32, interface: 'lo' }],
  failover: { preferredNode: 'node1' },
  authProviders: { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'secret-of-kim' }] }] },
  accessLists: [{ name: 'for', prefixes: ['127.0.0.0/8', '2001:db8::/32'] }],
  sites: [
    {
      name: 'shop',
      hosts: ['shop.example.com'],
      listeners: ['web'],
      headers: { setRequest: [{ name: 'X-Key', secret: 'secret-of-shop' }] },
      paths: [
        { path: '/admin', access: { allowLists: ['for'] } },
        { path: '/.git', deny: true },
      ],
    },
  ],
  maps: [
    { name: 'tenants', key: '$host', entries: [{ suffix: '.example.de', value: '1st' }] },
    { name: 'moved', key: '$path', variables: true, entries: [{ regex: '^/item/(\\d+)$', value: '/p/$1' }] },
  ],
  pools: [
    { name: '1st', members, healthCheck: { type: 'none' }, persistence: { type: 'cookie' } },
    { name: 'null', members, healthCheck: { type: 'none' }, tls: { authority: 'ca', certificate: 'www' } },
    { name: 'my-db', members, healthCheck: { type: 'postgresql', user: 'haechi', password: 'secret-of-db' } },
  ],
  listeners: [
    { name: 'my-db', vip: 'main', port: 18450, protocol: 'tcp', pool: 'my-db', allow: ['for'] },
    {
      name: 'web',
      vip: 'main',
      port: 18451,
      protocol: 'https',
      tls: { certificates: ['www'] },
      compression: {},
      routes: [
        { name: 'text', paths: ['/text'], respond: { status: 200, body } },
        { name: 'moved', paths: ['/item'], redirect: { status: 301, location: '${map.moved}' } },
        { name: 'admin', paths: ['/admin'], auth: { provider: 'staff' }, pool: '1st', mirror: { pool: 'null' } },
        { name: 'split', hosts: ['*.example.com'], pools: ['1st', 'null'].map((pool) => ({ pool, weight: 5 })) },
        { name: 'tenants', poolMap: 'tenants', pool: 'null' },
      ],
    },
  ],
}

testWith(openTofu)('the export is formatted, and plans as imports without a change', async (t) => {
  t.timeout(400_000)
  const cluster = new DevCluster({ vip: '127.13.47.2:18449', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  const [cwd, mirror, settings] = ['module', 'mirror', 'tofurc'].map((name) => join(cluster.directory, name))
  mkdirSync(cwd)
  writeFileSync(settings, `provider_installation {\n  filesystem_mirror {\n    path = "${mirror}"\n  }\n}\n`)
  const env = {
    ...process.env,
    HOME: cluster.directory,
    HAECHI_DIR: join(cluster.directory, 'node1'),
    TF_CLI_CONFIG_FILE: settings,
    CHECKPOINT_DISABLE: '1',
  }
  const run = async (file: string, args: string[]): Promise<string> =>
    (await promisify(execFile)(file, args, { cwd, env })).stdout
  const haechi = (...args: string[]): Promise<string> => run(process.execPath, [main, ...args])
  const tofu = (...args: string[]): Promise<string> => run(openTofu, [...args, '-no-color'])
  const current = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body

  const issuer = await makeCertificate('Test CA', { ca: true })
  const leaf = await makeCertificate('www.example.com', { issuer, names: ['www.example.com'] })
  await cluster.api('node1', 'PUT', '/certificates/ca', { kind: 'authority', certificates: issuer.pem })
  await cluster.api('node1', 'PUT', '/certificates/www', { certificate: leaf.pem + issuer.pem, key: leaf.keyPem })
  writeFileSync(join(cwd, 'haechi.json'), JSON.stringify(configuration))
  await haechi('config', 'apply', '--file', 'haechi.json', '--yes', '--accept-effect', 'all')
  const before = await current()

  const text = await haechi('config', 'get', '--format', 'terraform')
  t.notRegex(text, /secret-of|PRIVATE KEY/)
  t.regex(text, /no resource: failover, authProviders/)
  for (const address of [
    'vip.main',
    'pool._1st',
    'listener.web',
    'access_list.for',
    'certificate.ca',
    'certificate.www',
  ])
    t.true(text.includes(`haechi_${address}.name`), address)
  writeFileSync(join(cwd, 'main.tf'), text)
  await tofu('fmt', '-check', '-diff')

  await haechi('terraform', 'install', '--mirror', mirror)
  await tofu('init')
  const plan = await tofu('plan', '-input=false')
  t.regex(plan, /Plan: 12 to import, 0 to add, 0 to change, 0 to destroy/)
  t.notRegex(plan, /sealed:/)
  await tofu('apply', '-auto-approve')
  t.regex(await tofu('plan'), /No changes/)
  t.like(await current(), { revision: before.revision, document: before.document })

  const blog = 'resource "haechi_site" "blog" {\nname = "blog"\nhosts = ["blog.example.com"]\ncompression = {}\n}\n'
  writeFileSync(join(cwd, 'main.tf'), text.replace(/(name += )"for"/, '$1"office"') + blog)
  await tofu('apply', '-auto-approve')
  t.like((await current()).document.sites, [
    { paths: [{ access: { allowLists: ['office'] } }, { deny: true }] },
    { name: 'blog' },
  ])
  t.regex(await tofu('plan'), /No changes/)
})
